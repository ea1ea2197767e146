#include "query/groups/passing_groups.h"

#include <algorithm>
#include <utility>

#include "query/execution/expression_memory.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {
namespace {

constexpr std::string_view kGroupNumberColumn = "\x01group";

// `groups` has one for each row, before and after.
Result<> apply_step(const FirstRows::Step& step, event::EventBatch& rows,
                    std::vector<std::uint32_t>& groups) {
  if (step.is_filter)
    rows.set(kGroupNumberColumn, event::Column::ints({groups.begin(), groups.end()}));
  rows = TRY(step.transform->apply(std::move(rows)));
  if (rows.rows() == 0) groups.clear();
  if (!step.is_filter || rows.rows() == 0) return {};
  const std::span<const std::int64_t> kept = (*rows.find(kGroupNumberColumn))->int_values();
  groups.assign(kept.begin(), kept.end());
  rows.remove(kGroupNumberColumn);
  return {};
}

}  // namespace

std::optional<PassingGroups> passing_groups(const GroupSet& groups, const FirstRows& first,
                                            Execution& execution) {
  PassingGroups passing;
  std::vector<std::vector<event::ColumnPtr>> order(first.order.size());
  for (std::size_t begin = 0; begin < groups.size(); begin += kBatchRows) {
    auto some = row_numbers(std::min(kBatchRows, groups.size() - begin), begin);
    ExpressionMemory made(execution);
    Hints unused;
    event::EventBatch rows = groups.rows(some, unused, &first.step_columns);
    for (const FirstRows::Step& step : first.steps)
      if (!some.empty() && !apply_step(step, rows, some)) return std::nullopt;
    for (std::size_t i = 0; i < order.size() && !some.empty(); ++i)
      order[i].push_back(resolve_field(rows, first.order[i].column));
    if (!made.check(groups.spec().command) || !execution.cancellation.check()) return std::nullopt;
    passing.groups.insert(passing.groups.end(), some.begin(), some.end());
  }
  for (const std::vector<event::ColumnPtr>& parts : order)
    passing.order.push_back(parts.empty() ? event::Column::nulls(0) : event::concat(parts));
  return passing;
}

}  // namespace lynxdb::query
