#include "query/lookups/matches.h"

#include <array>
#include <utility>

#include "query/execution/budget_error.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/time_value.h"

namespace lynxdb::lookups {
namespace {

using event::ColumnPtr;

// Null if they do not fit in the budget.
ColumnPtr matched_lists(const event::Column& column, const Matches& matches,
                        base::MemoryReservation& memory) {
  constexpr std::size_t kReserveStepBytes = std::size_t{64} << 10U;
  std::vector<event::Value> rows(matches.first().size());
  std::size_t bytes = 0;
  for (std::size_t row = 0; row < rows.size(); ++row) {
    const std::span<const std::uint32_t> found = matches.of(row);
    if (found.size() == 1) rows[row] = column.value(found.front());
    if (found.size() <= 1) continue;
    std::vector<event::Value> values;
    values.reserve(found.size());
    for (const std::uint32_t match : found) {
      const event::Value& value = values.emplace_back(column.value(match));
      bytes += sizeof(event::Value) + value.as_string().size();
      for (const event::Value& element : value.as_list())
        bytes += sizeof(event::Value) + element.as_string().size();
    }
    rows[row] = event::Value::list(std::move(values));
    if (bytes >= kReserveStepBytes && !memory.resize(memory.bytes() + std::exchange(bytes, 0)))
      return nullptr;
  }
  return event::Column::mixed(std::move(rows));
}

ColumnPtr with_existing(const ColumnPtr& found, const ColumnPtr& existing, const Matches& matches,
                        bool only_new) {
  const std::size_t rows = found->size();
  if (existing->null_count() == rows) return found;
  std::vector<std::uint32_t> picked(rows);
  std::size_t kept = 0;
  for (std::size_t row = 0; row < rows; ++row) {
    const bool keeps =
        !existing->is_null(row) && (only_new || matches.first()[row] == event::kNoRow);
    picked[row] = static_cast<std::uint32_t>(keeps ? rows + row : row);
    kept += keeps ? 1 : 0;
  }
  if (kept == 0 || kept == rows) return kept == 0 ? found : existing;
  return event::take(event::concat(std::array{found, existing}), picked);
}

}  // namespace

void Matches::set(std::size_t row, std::span<const std::uint32_t> matches) {
  if (!matches.empty()) first_[row] = matches.front();
  if (matches.size() < 2) return;
  ranges_.resize(first_.size());
  ranges_[row] = {several_.size(), matches.size()};
  several_.insert(several_.end(), matches.begin(), matches.end());
}

std::span<const std::uint32_t> Matches::of(std::size_t row) const {
  if (has_several() && ranges_[row].size > 0)
    return std::span(several_).subspan(ranges_[row].begin, ranges_[row].size);
  return first().subspan(row, first_[row] == event::kNoRow ? 0 : 1);
}

Matches Matches::expanded(const event::Column& column) && {
  Matches all(column.size());
  if (has_several()) all.ranges_.resize(column.size());
  column.null_bitmap().for_each_present(column.size(), [&](std::size_t row) {
    all.first_[row] = first_[column.codes()[row]];
    if (has_several()) all.ranges_[row] = ranges_[column.codes()[row]];
  });
  all.several_ = std::move(several_);
  return all;
}

Result<> set_matched_fields(std::span<const MatchedField> fields, const Matches& matches,
                            base::MemoryBudget& budget, event::EventBatch& batch) {
  base::MemoryReservation memory(budget);
  for (const MatchedField& field : fields) {
    ColumnPtr found = matches.has_several() ? matched_lists(*field.values, matches, memory)
                                            : event::take(field.values, matches.first());
    if (found == nullptr) {
      Error error = query::out_of_memory(budget, "lookup");
      error.suggestion = "keep fewer matches for each row with max=N, or raise the limit";
      return error;
    }
    if (field.name == event::kTime) found = query::timestamps_of(found);
    batch.set(
        field.name,
        with_existing(found, query::resolve_field(batch, field.name), matches, field.only_new),
        true);
  }
  return {};
}

}  // namespace lynxdb::lookups
