#include "query/engine/run/rows_behind.h"

#include <algorithm>
#include <utility>

#include "platform/base/shortcuts.h"

namespace lynxdb::query {
namespace {

// Such a filter must see all rows, to tell whether quotes were forgotten (unquoted_values.h).
bool equates_two_fields(const spl2::Expr& expr) {
  if (expr.kind == spl2::ExprKind::kCompare &&
      (expr.op == spl2::Op::kEq || expr.op == spl2::Op::kNe) &&
      expr.args.back()->kind == spl2::ExprKind::kField)
    return true;
  return std::ranges::any_of(expr.args, [](const auto& arg) { return equates_two_fields(*arg); });
}

bool can_run_early(const spl2::Command& command) {
  const auto* where = std::get_if<spl2::WhereCommand>(&command.node);
  if (where != nullptr) return !equates_two_fields(*where->expr);
  return is_filter(command) || keeps_row_count(command);
}

// `read`: behind the steps.
std::vector<std::string> columns_read(const spl2::StatsCommand& stats,
                                      std::span<const PlannedCommand> steps, FieldSet read) {
  for (std::size_t i = steps.size(); i-- > 0;)
    read = fields_before(steps[i].command, std::move(read));
  std::vector<std::string> columns;
  for (const spl2::ByKey& key : stats.by) columns.push_back(key.output);
  for (const spl2::Aggregate& aggregate : stats.aggregates) columns.push_back(aggregate.output);
  std::erase_if(columns, [&](const std::string& column) { return !read.may_read(column); });
  return columns;
}

}  // namespace

std::optional<FirstRows> first_rows_behind(
    const Plan& plan, std::size_t place,
    const std::function<Result<TransformPtr>(std::size_t)>& compile) {
  const auto* stats = std::get_if<spl2::StatsCommand>(&plan.commands[place].command.node);
  if (stats == nullptr || !base::is_enabled(base::Shortcut::kFirstGroups)) return std::nullopt;
  const auto behind = std::span(plan.commands).subspan(place + 1);
  const auto end = std::ranges::find_if_not(behind, can_run_early, &PlannedCommand::command);
  FirstRows first{{}, FirstRows::kAll};
  FieldSet sorted_by;
  if (end != behind.end()) {
    if (const auto* head = std::get_if<spl2::HeadCommand>(&end->command.node))
      first.count = head->count;
    if (const auto* sort = std::get_if<spl2::SortCommand>(&end->command.node);
        sort != nullptr && end->row_limit) {
      first.count = *end->row_limit;
      for (const spl2::SortKey& key : sort->keys) {
        first.order.push_back({key.of_levels ? "" : key.field, key.descending});
        sorted_by.add(key.field);
      }
    }
  }
  std::span<const PlannedCommand> steps(behind.begin(), end);
  while (first.order.empty() && !steps.empty() && !is_filter(steps.back().command))
    steps = steps.first(steps.size() - 1);
  if (steps.empty()) return first.count == FirstRows::kAll ? std::nullopt : std::optional(first);
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const Result<TransformPtr> transform = compile(place + 1 + i);
    if (!transform) return std::nullopt;  // The command reports it.
    first.steps.push_back({*transform, is_filter(steps[i].command)});
  }
  first.step_columns = columns_read(*stats, steps, std::move(sorted_by));
  return first;
}

}  // namespace lynxdb::query
