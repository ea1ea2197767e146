// Lynx Flow, the language's second syntax. Most of its commands stand for SPL2 commands, and only
// the parser knows which was written. See CommandParser for the contract.
#pragma once

#include <string_view>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// flow_commands.cc
bool parse_let_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_omit_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_select_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_group_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_order_command(Context& context, std::string_view word, std::vector<Command>& commands);

// flow_rankings.cc
bool parse_rank_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_topby_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_bottom_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_slowest_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_exemplars_command(Context& context, std::string_view word,
                             std::vector<Command>& commands);
// After `top`: whether `[N] f by AGGREGATE(...)` follows, and no earlier column has that name.
bool at_ranking(const Context& context);

// flow_summaries.cc
bool parse_latency_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_percentiles_command(Context& context, std::string_view word,
                               std::vector<Command>& commands);
bool parse_errors_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_rate_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_proportion_command(Context& context, std::string_view word,
                              std::vector<Command>& commands);
bool parse_impact_command(Context& context, std::string_view word, std::vector<Command>& commands);

// flow_analysis.cc
bool parse_baseline_command(Context& context, std::string_view word,
                            std::vector<Command>& commands);
bool parse_changes_command(Context& context, std::string_view word, std::vector<Command>& commands);
bool parse_outliers_command(Context& context, std::string_view word,
                            std::vector<Command>& commands);

}  // namespace lynxdb::spl2
