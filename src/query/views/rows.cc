#include "query/views/rows.h"

#include <algorithm>
#include <numeric>

#include "query/execution/execution.h"
#include "query/groups/keys/overflow_escape.h"

namespace lynxdb::views {
namespace {

constexpr const char* kKeyFieldPrefix = "_key#";

}  // namespace

std::string key_field(std::size_t key) { return kKeyFieldPrefix + std::to_string(key); }

std::string value_field(const Layout& layout, std::size_t measure) {
  if (layout.measures[measure].state == 0) return std::string(kEventsField);
  return "_value#" + std::to_string(measure);
}

std::string stored_field(const Layout& layout, const std::string& column) {
  for (std::size_t i = 0; i < layout.keys.size(); ++i)
    if (layout.keys[i].output == column) return key_field(i);
  for (std::size_t i = 0; i < layout.measures.size(); ++i)
    if (layout.measures[i].written.output == column) return value_field(layout, i);
  return std::string(event::kTime);
}

event::ColumnPtr shown_column(const Rows& rows, std::string_view field) {
  const event::ColumnPtr column = rows.column_or_nulls(field);
  return field.starts_with(kKeyFieldPrefix) ? query::unescape_overflow_keys(column) : column;
}

std::span<const std::int64_t> bucket_times(const Rows& rows) {
  if (rows.rows() == 0) return {};
  return (*rows.find(event::kTime))->int_values();
}

std::map<std::int64_t, std::uint64_t> events_by_bucket(const Rows& rows) {
  std::map<std::int64_t, std::uint64_t> totals;
  const auto times = bucket_times(rows);
  const event::ColumnPtr events = rows.column_or_nulls(kEventsField);
  for (std::size_t row = 0; row < events->int_values().size(); ++row)
    totals[times[row]] += static_cast<std::uint64_t>(events->int_values()[row]);
  return totals;
}

std::uint64_t total_events(const Rows& rows) {
  const event::ColumnPtr events = rows.column_or_nulls(kEventsField);
  return static_cast<std::uint64_t>(
      std::reduce(events->int_values().begin(), events->int_values().end()));
}

Rows overflow_rows(const Rows& rows) {
  // Any key, because those that a later version added are empty.
  std::vector<event::ColumnPtr> keys;
  for (const event::Field& field : rows.fields())
    if (field.name.starts_with(kKeyFieldPrefix)) keys.push_back(field.column);
  std::vector<std::uint32_t> found;
  for (std::uint32_t row = 0; row < rows.rows(); ++row) {
    const auto is_overflow = [row](const event::ColumnPtr& column) {
      const event::ValueView key = column->view(row);
      return key.type() == event::Type::kString && key.as_string() == kOverflowKey;
    };
    if (std::ranges::any_of(keys, is_overflow)) found.push_back(row);
  }
  return rows.take(found);
}

Rows rows_in(const Rows& rows, TimeRange range) {
  const auto times = bucket_times(rows);
  const auto first_before = [&](std::int64_t ns) {
    return static_cast<std::size_t>(std::ranges::upper_bound(times, ns, std::greater()) -
                                    times.begin());
  };
  const std::size_t begin = first_before(range.to_ns);
  const std::size_t size = std::max(first_before(range.from_ns), begin) - begin;
  return size == rows.rows() ? rows : rows.slice(begin, size);
}

Rows filter_buckets(const Rows& rows, const std::function<bool(std::int64_t)>& keeps) {
  const auto times = bucket_times(rows);
  std::vector<std::uint32_t> kept;
  bool is_kept = false;
  for (std::uint32_t row = 0; row < times.size(); ++row) {
    if (row == 0 || times[row] != times[row - 1]) is_kept = keeps(times[row]);
    if (is_kept) kept.push_back(row);
  }
  return kept.size() == rows.rows() ? rows : rows.take(kept);
}

Rows interleave(std::vector<Rows> batches) {
  std::erase_if(batches, [](const Rows& rows) { return rows.rows() == 0; });
  if (batches.empty()) return {};
  Rows all = batches.size() == 1 ? batches.front() : event::concat(batches);
  const auto times = bucket_times(all);
  if (std::ranges::is_sorted(times, std::greater())) return all;
  std::vector<std::uint32_t> order = query::row_numbers(all.rows());
  std::ranges::sort(order, [&](std::uint32_t a, std::uint32_t b) {
    return times[a] != times[b] ? times[a] > times[b] : a < b;
  });
  return all.take(order);
}

}  // namespace lynxdb::views
