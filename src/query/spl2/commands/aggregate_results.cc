#include "query/spl2/commands/aggregate_results.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/expansion/generated.h"
#include "query/spl2/expansion/rewriter.h"
#include "query/spl2/printer.h"
#include "query/spl2/printing/name_printer.h"

namespace lynxdb::spl2 {
namespace {

constexpr std::string_view kSeriesToken = "<<MATCHSTR>>";

ExprPtr of_each_series(const ExprPtr& expr, const Names& hidden) {
  Expr copy = *expr;
  if (copy.kind == ExprKind::kField && std::ranges::count(hidden, copy.name) > 0)
    copy.name += fmt::format(": {}", kSeriesToken);
  for (ExprPtr& arg : copy.args) arg = of_each_series(arg, hidden);
  return std::make_shared<const Expr>(std::move(copy));
}

void add_computed_columns(Context& context, const AggregateClause& clause, Names keys,
                          std::vector<Command>& commands) {
  if (!clause.has_hidden()) return;
  Rewriter out(context, commands);
  if (!clause.computed.empty()) out.add("eval", EvalCommand{clause.computed});
  keys.insert(keys.end(), clause.outputs.begin(), clause.outputs.end());
  if (keys.empty())
    out.add("head", HeadCommand{0});
  else
    out.table(keys);
}

// With two aggregates, timechart names its columns `aggregate: series`.
void prepare_series(AggregateClause& clause) {
  if (!clause.has_hidden() || clause.aggregates.size() > 1) return;
  Aggregate count = clause.aggregates.front();
  count.function = "count";
  count.argument = nullptr;
  count.counts_condition = false;
  count.output = clause.hidden.emplace_back("_aggregate_count");
  clause.aggregates.push_back(std::move(count));
}

bool add_computed_series(Context& context, const AggregateClause& clause,
                         std::vector<Command>& commands) {
  if (!clause.has_hidden()) return true;
  std::string text;
  for (const auto& [name, expr, span] : clause.computed) {
    const std::string prefix = clause.outputs.size() > 1 ? name + ": " : "";
    text += fmt::format("foreach \"{}: *\" [eval {} = {}] | ", clause.hidden.front(),
                        list_name(prefix + std::string(kSeriesToken)),
                        to_text(*of_each_series(expr, clause.hidden)));
  }
  return add_generated(context, clause.aggregates.front().span, text + "fields - _aggregate*",
                       commands);
}

}  // namespace

void add_stats(Context& context, const AggregateClause& clause, std::vector<Command>& commands) {
  commands.insert(commands.end(), clause.before.begin(), clause.before.end());
  commands.push_back({.node = StatsCommand{clause.aggregates, clause.by}, .name = "stats"});
  Names keys;
  for (const ByKey& key : clause.by) keys.push_back(key.output);
  add_computed_columns(context, clause, std::move(keys), commands);
}

void add_computed_fields(Context& context, const AggregateClause& clause,
                         std::vector<Command>& commands) {
  Rewriter out(context, commands);
  if (!clause.computed.empty()) out.add("eval", EvalCommand{clause.computed});
  if (!clause.hidden.empty()) out.remove(clause.hidden);
}

bool add_timechart(Context& context, TimechartCommand command, AggregateClause clause,
                   std::vector<Command>& commands) {
  const auto rate = std::ranges::find_if(
      clause.aggregates, [](const Aggregate& each) { return each.function.starts_with("per_"); });
  if (command.long_format && rate != clause.aggregates.end())
    return context.fail(rate->span,
                        fmt::format("{}() does not work with format=long", rate->function),
                        "timechart ... | untable _time series value");
  const bool has_series = !clause.by.empty() && !command.long_format;
  if (has_series) prepare_series(clause);
  command.aggregates = clause.aggregates;
  if (!clause.by.empty()) command.by = clause.by.front();
  commands.push_back({.node = std::move(command), .name = "timechart"});
  if (has_series) return add_computed_series(context, clause, commands);
  Names keys{"_time"};
  if (!clause.by.empty()) keys.push_back(clause.by.front().output);
  add_computed_columns(context, clause, std::move(keys), commands);
  return true;
}

}  // namespace lynxdb::spl2
