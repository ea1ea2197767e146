// One parser per command, grouped by file; see CommandParser for the contract.
#pragma once

#include <string_view>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// filter_commands.cc
bool parse_search_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_where_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_regex_command(Context& context, std::string_view word, std::vector<Command>& commands);

// field_commands.cc, rename_command.cc
bool parse_eval_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_fields_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_rename_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_rex_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_fillnull_command(Context& context, std::string_view word,
                            std::vector<Command>& commands);
bool parse_unroll_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_bin_command(Context& context, std::string_view word, std::vector<Command>& commands);

// format_commands.cc
bool parse_format_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_return_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_use_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_savedsearch_command(Context& context, std::string_view word,
                               std::vector<Command>& commands);

// row_commands.cc
bool parse_head_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_sort_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_uniq_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_dedup_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_reverse_command(Context& context, std::string_view word, std::vector<Command>& commands);

// group_commands.cc, stats_commands.cc, transaction_command.cc
bool parse_stats_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_eventstats_command(Context& context, std::string_view word,
                              std::vector<Command>& commands);
bool parse_streamstats_command(Context& context, std::string_view word,
                               std::vector<Command>& commands);
bool parse_timechart_command(Context& context, std::string_view word,
                             std::vector<Command>& commands);
bool parse_xyseries_command(Context& context, std::string_view word,
                            std::vector<Command>& commands);
bool parse_transaction_command(Context& context, std::string_view word,
                               std::vector<Command>& commands);

// top_command.cc, chart_command.cc
bool parse_top_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_chart_command(Context& context, std::string_view word, std::vector<Command>& commands);

// table_commands.cc
bool parse_totals_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_transpose_command(Context& context, std::string_view word,
                             std::vector<Command>& commands);
bool parse_accum_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_delta_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_filldown_command(Context& context, std::string_view word,
                            std::vector<Command>& commands);

// convert_command.cc, eval_commands.cc, text_commands.cc
bool parse_convert_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_makemv_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_nomv_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_replace_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_strcat_command(Context& context, std::string_view word, std::vector<Command>& commands);
// `rex` holds the script of mode=sed in place of a regex.
bool add_sed_command(Context& context, const RexCommand& rex, std::vector<Command>& commands);

// foreach_command.cc, map_search.cc, source_commands.cc
bool parse_foreach_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_map_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_makeresults_command(Context& context, std::string_view word,
                               std::vector<Command>& commands);
bool parse_tstats_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_metadata_command(Context& context, std::string_view word,
                            std::vector<Command>& commands);

// append_commands.cc
bool parse_append_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_appendcols_command(Context& context, std::string_view word,
                              std::vector<Command>& commands);
bool parse_appendpipe_command(Context& context, std::string_view word,
                              std::vector<Command>& commands);
bool parse_union_command(Context& context, std::string_view word, std::vector<Command>& commands);

// reshape_commands.cc
bool parse_untable_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_mvcombine_command(Context& context, std::string_view word,
                             std::vector<Command>& commands);
bool parse_tojson_command(Context& context, std::string_view word, std::vector<Command>& commands);

// annotate_commands.cc
bool parse_addinfo_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_autoregress_command(Context& context, std::string_view word,
                               std::vector<Command>& commands);
bool parse_rangemap_command(Context& context, std::string_view word,
                            std::vector<Command>& commands);
bool parse_gauge_command(Context& context, std::string_view word, std::vector<Command>& commands);
// It only notes its format, which apply_field_formats() appends at the end of the pipeline.
bool parse_fieldformat_command(Context& context, std::string_view word,
                               std::vector<Command>& commands);
void apply_field_formats(Context& context, std::vector<Command>& commands);

// log_commands.cc
bool parse_patterns_command(Context& context, std::string_view word,
                            std::vector<Command>& commands);
bool parse_facets_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_compare_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_context_command(Context& context, std::string_view word, std::vector<Command>& commands);

// lookup_commands.cc, write_commands.cc, iplocation_command.cc
bool parse_lookup_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_inputlookup_command(Context& context, std::string_view word,
                               std::vector<Command>& commands);
bool parse_outputlookup_command(Context& context, std::string_view word,
                                std::vector<Command>& commands);
bool parse_collect_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_iplocation_command(Context& context, std::string_view word,
                              std::vector<Command>& commands);

// combine_commands.cc
bool parse_join_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_multisearch_command(Context& context, std::string_view word,
                               std::vector<Command>& commands);

}  // namespace lynxdb::spl2
