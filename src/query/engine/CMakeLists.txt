# One query, from its text to its rows. At the root is what others call; below it, each folder uses only those
# before it:
#   rows/        rows put aside, sorted and spread, in memory and on disk
#   transforms/  commands that work row by row, beside the workers
#   operators/   commands that are pulled by one thread, in order
#   stages/      commands that make groups: stats, timechart, top, patterns, facets
#   leads/       the onset of an incident and what changed with it, for spotlight
#   plan/        what is read and done where, found before anything runs
#   commands/    descriptors: each file is a whole command, from its syntax to its operator
#   logql/       LogQL as SPL2 text, and the descriptors in that text
#   run/         plans made into workers and operators
#   cache/       partial results of segments, and which queries may reuse them
set(logql_sources
  logql/arguments.cc logql/dialect.cc logql/entry_reader.cc logql/log_commands.cc logql/row_classes.cc
  logql/scan_conditions.cc logql/stored_line.cc
  logql/sampler.cc logql/samples.cc logql/scan_rows.cc logql/series_commands.cc logql/tenant_command.cc
  logql/collapse.cc logql/replay_search.cc logql/times_command.cc logql/translate.cc)
set(leads_sources
  leads/description.cc leads/edges.cc leads/focus.cc leads/incident.cc leads/outliers.cc leads/plain_changes.cc
  leads/ranking.cc leads/rare_events.cc leads/rate_change.cc leads/shifts.cc leads/timeline.cc
  leads/timeline_builder.cc leads/vocabulary.cc run/lead_rows.cc run/overview.cc run/timeline_reading.cc)
lynxdb_module(query
  SOURCES engine.cc explain.cc field_summary.cc hidden_fields.cc parse_query.cc
          restricted_scan.cc rounds.cc shard.cc
          cache/cacheable_shard.cc cache/result_cache.cc cache/summary_shard.cc
          commands/correlate.cc commands/describe.cc commands/explode.cc commands/pack.cc commands/registry.cc
          commands/rollup.cc commands/sessionize.cc commands/trace.cc commands/trendline.cc commands/unpack.cc commands/unpack_aliases.cc
          commands/core_descriptors.cc commands/view_commands.cc
          rows/batch_spool.cc rows/batch_store.cc rows/external_sort.cc rows/ordered_results.cc
          rows/partition_files.cc rows/run_merge.cc rows/top_rows.cc rows/row_spool.cc
          transforms/bin.cc transforms/eval.cc transforms/field_names.cc transforms/fields.cc
          transforms/fillnull.cc transforms/first_of_keys.cc
          transforms/raw_text.cc transforms/regex_filter.cc transforms/rename.cc
          transforms/rex.cc transforms/scalar_condition.cc transforms/search.cc
          transforms/search_conditions.cc transforms/search_matcher.cc transforms/term_literals.cc transforms/text_pattern.cc
          transforms/time_range.cc transforms/unroll.cc transforms/where.cc
          plan/command_descriptor.cc run/format_hints.cc
          operators/append.cc operators/dedup.cc operators/distinct_values.cc operators/eventstats.cc
          operators/eventstats_on_disk.cc operators/eventstats_rows.cc operators/fillnull_all.cc
          operators/format.cc operators/natural_join.cc run/subsearch_results.cc
          operators/head.cc operators/join.cc operators/join_ahead.cc
          operators/join_build.cc operators/join_probe.cc operators/join_rows.cc operators/join_sides.cc
          operators/key_filter.cc operators/reverse.cc
          operators/sort.cc operators/streamstats.cc operators/streamstats_groups.cc
          operators/streamstats_on_disk.cc operators/streamstats_window.cc operators/tail.cc
          operators/transaction.cc operators/transaction_keys.cc operators/transaction_rows.cc
          operators/transform_operator.cc
          operators/makeresults.cc operators/map.cc operators/spooled_commands.cc
          operators/streamstats_shared_window.cc run/nested_commands.cc transforms/computed_names.cc
          operators/xyseries.cc operators/xyseries_on_disk.cc
          operators/compare.cc operators/context.cc operators/facet_rows.cc operators/neighbourhoods.cc
          operators/pattern_rows.cc stages/facets.cc stages/messages.cc stages/patterns.cc
          operators/event_sample.cc operators/field_contrast.cc operators/ranked_rows.cc
          stages/spotlight_ranking.cc run/onset_messages.cc run/onset_window.cc run/pattern_samples.cc ${leads_sources}
          stages/stats.cc stages/time_key.cc stages/timechart.cc stages/timechart_buckets.cc
          stages/timechart_long_rows.cc
          stages/timechart_rows.cc stages/timechart_series.cc stages/timechart_span.cc stages/top.cc
          stages/top_candidates.cc
          operators/sorted_walk.cc
          plan/like_case.cc plan/field_usage.cc plan/plan.cc plan/rewrite.cc plan/scan_filters.cc plan/shape.cc plan/view_states.cc
          plan/delete_filter.cc plan/fragment_text.cc plan/late_decoding.cc operators/whole_events.cc
          plan/attached_values.cc plan/dedup_ahead.cc plan/row_condition.cc plan/store_shortcuts.cc transforms/mask_kernels.cc
          run/command_compiler.cc run/parallel.cc run/pipeline_builder.cc run/profile.cc run/shard_text.cc
          run/compare_readings.cc run/context_readings.cc run/misread_values.cc run/query_hints.cc
          run/lookup_binding.cc run/lookup_session.cc run/lookup_writes.cc
          run/missing_fields.cc run/unquoted_values.cc transforms/written_forms.cc run/usual_names.cc
          run/found_events.cc run/rows_behind.cc run/series_first.cc plan/matched_fields.cc
          operators/transaction_links.cc
          ${logql_sources} logql/written_text.cc
  DEPS    base event patterns formats spl2 execution expression lookups sort groups
          logql_syntax logql_labels logql_stages logql_series logql_stored)

lynxdb_test(query_operator_test
  SOURCES operators/append_test.cc operators/commands_guide_test.cc operators/dedup_test.cc operators/fillnull_test.cc
          operators/head_tail_test.cc operators/join_test.cc operators/sort_test.cc operators/transaction_test.cc
          transforms/bin_test.cc transforms/eval_test.cc transforms/fields_test.cc transforms/rex_test.cc
          transforms/row_filters_test.cc transforms/search_test.cc transforms/unroll_test.cc
          transforms/written_forms_test.cc
  LIBS    lynxdb_query)
target_compile_definitions(query_operator_test PRIVATE
  LYNXDB_COMMANDS_GUIDE="${LYNXDB_CHECKOUT}/docs/guide/commands.md")

lynxdb_test(query_logql_test SOURCES logql/stored_line_test.cc logql/translate_test.cc logql/written_text_test.cc LIBS lynxdb_query)

lynxdb_test(query_leads_test SOURCES leads/vocabulary_test.cc run/lead_rows_test.cc LIBS lynxdb_query)

lynxdb_test(query_cache_test SOURCES cache/cache_test.cc LIBS lynxdb_query)

lynxdb_test(query_plan_test
  SOURCES commands/descriptors_test.cc hidden_fields_test.cc restricted_scan_test.cc plan/delete_filter_test.cc
          plan/matched_fields_test.cc plan/plan_test.cc plan/plan_errors_test.cc run/parallel_test.cc
  LIBS    lynxdb_query)

lynxdb_test(query_stage_test
  SOURCES stages/aggregates_test.cc stages/estimates_test.cc stages/many_groups_test.cc
          stages/row_aggregates_test.cc stages/stages_test.cc
  LIBS    lynxdb_query)

lynxdb_compile_apart(operators/eventstats.cc operators/eventstats_on_disk.cc
  operators/xyseries.cc operators/xyseries_on_disk.cc
  run/shard_text.cc stages/timechart_series.cc stages/timechart_span.cc)
lynxdb_compile_apart(operators/event_sample.cc operators/field_contrast.cc operators/ranked_rows.cc
  stages/spotlight_ranking.cc run/onset_messages.cc run/onset_window.cc)
lynxdb_compile_apart(${leads_sources})
lynxdb_compile_apart(${logql_sources})
lynxdb_compile_apart(logql/written_text.cc)
lynxdb_compile_apart(logql/stored_line_test.cc logql/written_text_test.cc)
lynxdb_compile_apart(operators/commands_guide_test.cc operators/dedup_test.cc)
lynxdb_compile_apart(commands/view_commands.cc)
