lynxdb_module(spl2 NO_TSAN
  SOURCES ast.cc aggregate_parser.cc call_parser.cc call_text.cc combine_commands.cc command_printer.cc command_table.cc
          comparison_parser.cc context.cc duration.cc error_rendering.cc expression_nodes.cc expression_parser.cc
          expression_printer.cc field_commands.cc field_list_parser.cc filter_commands.cc functions.cc
          group_commands.cc index_source.cc lexer.cc meant_command.cc name_printer.cc option_parser.cc parser.cc
          pipeline_parser.cc pipeline_printer.cc regex_scan.cc row_commands.cc search_parser.cc search_pattern.cc
          search_printer.cc time_bound.cc variables.cc log_commands.cc
          bin_command.cc dedup_options.cc event_types.cc expansion.cc format_commands.cc join_command.cc
          loose_names.cc macro_call.cc search_terms.cc search_text.cc splunk_expressions.cc splunk_meaning.cc
          subsearch_binding.cc subsearch_text.cc subsearches.cc
          habit_hints.cc level_conditions.cc level_scale.cc made_fields.cc
          iplocation_command.cc lookup_commands.cc lookup_syntax.cc write_commands.cc
          aggregate_argument.cc aggregate_results.cc aggregate_terms.cc annotate_commands.cc append_commands.cc
          convert_command.cc deferred.cc foreach_command.cc generated.cc globs.cc inline_rows.cc map_search.cc
          name_patterns.cc regex_rewrites.cc rename_command.cc reshape_commands.cc sed_script.cc source_commands.cc
          stats_commands.cc substitution.cc text_commands.cc transaction_command.cc
          chart_command.cc eval_commands.cc rewriter.cc table_commands.cc top_command.cc traits.cc
          flow_analysis.cc flow_clauses.cc flow_commands.cc flow_rankings.cc flow_summaries.cc flow_syntax.cc
          call_rewrites.cc searchmatch.cc unpack_commands.cc
  TESTS   command_parser_test.cc duration_test.cc expression_parser_test.cc parse_errors_test.cc pipeline_parser_test.cc
          printer_test.cc robustness_test.cc search_parser_test.cc habit_hints_test.cc level_conditions_test.cc
  DEPS    base event formats)

lynxdb_compile_apart(call_parser.cc command_table.cc expression_parser.cc search_printer.cc)
