#include "query/groups/passing_groups.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "query/execution/expression_memory.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {
namespace {

constexpr std::string_view kGroupNumberColumn = "\x01group";

// As GroupSet::rows.
event::EventBatch named_columns(const GroupSet& set, std::span<const std::string> names,
                                std::span<const std::uint32_t> groups) {
  const AggregationSpec& spec = set.spec();
  event::EventBatch batch(groups.size());
  for (std::size_t k = 0; k < spec.keys.size(); ++k)
    if (std::ranges::count(names, spec.keys[k].output) > 0)
      batch.set(spec.keys[k].output, set.table().key_column(k, groups), true);
  Hints unused;
  for (std::size_t i = 0; i < spec.calls.size(); ++i)
    if (const std::string& name = spec.calls[i].aggregate.output;
        std::ranges::count(names, name) > 0)
      batch.set(name, set.states(i).finish(groups, unused), true);
  batch.set_ordered(true);
  return batch;
}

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
    std::vector<std::uint32_t> some(std::min(kBatchRows, groups.size() - begin));
    std::iota(some.begin(), some.end(), static_cast<std::uint32_t>(begin));
    ExpressionMemory made(execution);
    event::EventBatch rows = named_columns(groups, first.step_columns, some);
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
