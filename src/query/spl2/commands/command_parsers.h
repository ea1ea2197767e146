// One parser per command, grouped by file; see CommandParser for the contract.
#pragma once

#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/command_table.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// filter_commands.cc
ParseCommand parse_search_command;
ParseCommand parse_where_command;
ParseCommand parse_regex_command;

// field_commands.cc, rename_command.cc
ParseCommand parse_eval_command;
ParseCommand parse_fields_command;
ParseCommand parse_rename_command;
ParseCommand parse_rex_command;
ParseCommand parse_fillnull_command;
ParseCommand parse_unroll_command;
ParseCommand parse_bin_command;

// format_commands.cc
ParseCommand parse_format_command;
ParseCommand parse_return_command;
ParseCommand parse_use_command;
ParseCommand parse_savedsearch_command;

// row_commands.cc
ParseCommand parse_head_command;
ParseCommand parse_sort_command;
ParseCommand parse_uniq_command;
ParseCommand parse_dedup_command;
ParseCommand parse_reverse_command;

// group_commands.cc, stats_commands.cc, transaction_command.cc
ParseCommand parse_stats_command;
ParseCommand parse_eventstats_command;
ParseCommand parse_streamstats_command;
ParseCommand parse_timechart_command;
ParseCommand parse_xyseries_command;
ParseCommand parse_transaction_command;

// top_command.cc, chart_command.cc
ParseCommand parse_top_command;
ParseCommand parse_chart_command;

// table_commands.cc
ParseCommand parse_totals_command;
ParseCommand parse_transpose_command;
ParseCommand parse_accum_command;
ParseCommand parse_delta_command;
ParseCommand parse_filldown_command;

// convert_command.cc, eval_commands.cc, text_commands.cc
ParseCommand parse_convert_command;
ParseCommand parse_makemv_command;
ParseCommand parse_nomv_command;
ParseCommand parse_replace_command;
ParseCommand parse_strcat_command;
// `rex` holds the script of mode=sed in place of a regex.
bool add_sed_command(Context& context, const RexCommand& rex, std::vector<Command>& commands);

// foreach_command.cc, map_search.cc, source_commands.cc
ParseCommand parse_foreach_command;
ParseCommand parse_map_command;
ParseCommand parse_makeresults_command;
ParseCommand parse_tstats_command;
ParseCommand parse_metadata_command;

// append_commands.cc
ParseCommand parse_append_command;
ParseCommand parse_appendcols_command;
ParseCommand parse_appendpipe_command;
ParseCommand parse_union_command;

// reshape_commands.cc
ParseCommand parse_untable_command;
ParseCommand parse_mvcombine_command;
ParseCommand parse_tojson_command;

// annotate_commands.cc
ParseCommand parse_addinfo_command;
ParseCommand parse_autoregress_command;
ParseCommand parse_rangemap_command;
ParseCommand parse_gauge_command;
// It only notes its format, which apply_field_formats() appends at the end of the pipeline.
ParseCommand parse_fieldformat_command;
void apply_field_formats(Context& context, std::vector<Command>& commands);

// log_commands.cc
ParseCommand parse_patterns_command;
ParseCommand parse_facets_command;
ParseCommand parse_compare_command;
ParseCommand parse_context_command;

// lookup_commands.cc, write_commands.cc, iplocation_command.cc
ParseCommand parse_lookup_command;
ParseCommand parse_inputlookup_command;
ParseCommand parse_outputlookup_command;
ParseCommand parse_collect_command;
ParseCommand parse_iplocation_command;

// combine_commands.cc
ParseCommand parse_join_command;
ParseCommand parse_multisearch_command;

}  // namespace lynxdb::spl2
