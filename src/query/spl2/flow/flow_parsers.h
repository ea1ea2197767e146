// Lynx Flow, the language's second syntax. Most of its commands stand for SPL2 commands, and only
// the parser knows which was written. See CommandParser for the contract.
#pragma once

#include "query/spl2/command_table.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// flow_commands.cc
ParseCommand parse_let_command;
ParseCommand parse_omit_command;
ParseCommand parse_select_command;
ParseCommand parse_group_command;
ParseCommand parse_order_command;

// flow_rankings.cc
ParseCommand parse_rank_command;
ParseCommand parse_topby_command;
ParseCommand parse_bottom_command;
ParseCommand parse_slowest_command;
ParseCommand parse_exemplars_command;
// After `top`: whether `[N] f by AGGREGATE(...)` follows, and no earlier column has that name.
bool at_ranking(const Context& context);

// flow_summaries.cc
ParseCommand parse_latency_command;
ParseCommand parse_percentiles_command;
ParseCommand parse_errors_command;
ParseCommand parse_rate_command;
ParseCommand parse_proportion_command;
ParseCommand parse_impact_command;

// flow_analysis.cc
ParseCommand parse_baseline_command;
ParseCommand parse_changes_command;
ParseCommand parse_outliers_command;

}  // namespace lynxdb::spl2
