#include "query/scan/best_rows.h"

#include <algorithm>
#include <utility>

#include "platform/base/stop_scope.h"
#include "query/execution/expression_memory.h"
#include "query/expression/nodes/field.h"
#include "query/scan/row_group_lookup.h"

namespace lynxdb::scan {
namespace {

using query::SortKeys;

// The number of a row's unit, then that of the row in it.
constexpr std::string_view kOriginColumn = "\x01origin";
constexpr unsigned kUnitShift = 32;
// With the number of the key. Under its own name, a computed one could hide `_time`.
constexpr std::string_view kKeyColumn = "\x01key";
constexpr std::size_t kFewRows = 64;

// No row of the unit comes before this value; null when none is known. Nulls sort lowest.
event::Value best_value(const Unit& unit, const query::ScanLimit& limit) {
  const query::ScanLimit::Key& key = limit.order.front();
  if (unit.reader == nullptr || key.of_levels || !limit.steps.empty()) return {};
  const segment::ColumnChunk* chunk = chunk_of(unit, key.field);
  if (chunk == nullptr || (!key.descending && chunk->null_count > 0)) return {};
  if (chunk->null_count > 0 && query::stored_fields_of(key.field).size() > 1) return {};
  const event::Value& bound = key.descending ? chunk->max : chunk->min;
  // Texts that are numbers sort as numbers, below all others. None of them begins above '9'.
  if (bound.type() == event::Type::kString)
    return bound.as_string() >= ":" ? bound : event::Value();
  const bool has_order = chunk->type == event::Type::kInt || chunk->type == event::Type::kFloat ||
                         chunk->type == event::Type::kTimestamp;
  return has_order ? bound : event::Value();
}

// Drops nulls, and the rows whose values sort behind `border`. Rounding to floats only keeps more.
template <typename T>
void keep_up_to(double border, bool descending, const event::Column& column,
                std::span<const T> values, segment::RowIds& rows) {
  const double sign = descending ? -1 : 1;
  std::size_t kept = 0;
  column.null_bitmap().for_each_present(values.size(), [&](std::size_t i) {
    if (sign * static_cast<double>(values[i]) <= sign * border) rows[kept++] = rows[i];
  });
  rows.resize(kept);
}

// The same of a dictionary without nulls, and the first row of `border`.
void keep_entries_up_to(const event::ColumnPtr& border, bool descending,
                        const event::Column& column, segment::RowIds& rows) {
  const SortKeys entries(column.dictionary(), descending);
  const SortKeys last(border, descending);
  std::vector<std::uint8_t> is_kept(column.dictionary()->size());
  for (std::uint32_t i = 0; i < is_kept.size(); ++i)
    is_kept[i] = SortKeys::compare(entries, i, last, 0) <= 0 ? 1 : 0;
  std::size_t kept = 0;
  for (std::size_t i = 0; i < rows.size(); ++i)
    if (is_kept[column.codes()[i]] != 0) rows[kept++] = rows[i];
  rows.resize(kept);
}

}  // namespace

BestRows::BestRows(query::ScanLimit limit, query::Execution& execution)
    : limit_(std::move(limit)), execution_(execution), key_fields_(limit_.step_fields) {
  for (const query::ScanLimit::Key& key : limit_.order) {
    keys_.push_back({std::string(kKeyColumn) + std::to_string(keys_.size()),
                     key.descending,
                     {},
                     key.of_levels});
    if (!limit_.steps.empty()) continue;
    for (std::string& field : query::stored_fields_of(key.field))
      if (std::ranges::count(key_fields_, field) == 0) key_fields_.push_back(std::move(field));
  }
  first_key_fields_ = limit_.steps.empty() && !limit_.order.empty()
                          ? query::stored_fields_of(limit_.order.front().field)
                          : limit_.first_key_fields;
  whole_order_ = keys_;
  // As newest_first.h.
  for (const std::string_view name : {event::kTime, kOffsetColumn})
    whole_order_.push_back({std::string(name), !limit_.reverses_ties, {}});
  for (const std::string_view name : {kPartitionColumn, kRankColumn, kOriginColumn})
    whole_order_.push_back({std::string(name), limit_.reverses_ties, {}});
}

std::shared_ptr<const event::EventBatch> BestRows::worst() const {
  const base::MutexLock lock(mutex_);
  return worst_;
}

bool BestRows::may_gain_from(const Unit& unit) const {
  const auto last = worst();
  if (keys_.empty())
    return last == nullptr || unit.time.high_ns >= (*last->find(event::kTime))->view(0).as_int();
  const event::Value best = last == nullptr ? event::Value() : best_value(unit, limit_);
  if (best.is_null()) return true;
  event::EventBatch bound(1);
  bound.set(keys_[0].field, event::Column::constant(best, 1));
  const auto first_key = std::span(keys_).first(1);
  return SortKeys::compare(SortKeys(bound, first_key), 0, SortKeys(*last, first_key), 0) <= 0;
}

segment::RowIds BestRows::best_of(const event::EventBatch& batch) const {
  const SortKeys keys(batch, keys_);
  const auto last = worst();
  const SortKeys known = last == nullptr ? SortKeys() : SortKeys(*last, keys_);
  const auto before = [&](std::uint32_t a, std::uint32_t b) {
    const int order = SortKeys::compare(keys, a, keys, b);
    return order != 0 ? order < 0 : limit_.reverses_ties ? a > b : a < b;
  };
  segment::RowIds heap;  // The worst on top.
  for (std::uint32_t i = 0; i < batch.rows(); ++i) {
    const auto row = static_cast<std::uint32_t>(limit_.reverses_ties ? batch.rows() - 1 - i : i);
    if (heap.size() < limit_.rows) {
      if (last != nullptr && SortKeys::compare(keys, row, known, 0) > 0) continue;
      heap.push_back(row);
    } else {
      if (!before(row, heap.front())) continue;
      std::ranges::pop_heap(heap, before);
      heap.back() = row;
    }
    std::ranges::push_heap(heap, before);
  }
  std::ranges::sort(heap);
  return heap;
}

Result<event::EventBatch> BestRows::keys_of(UnitReader& reader, std::span<const std::string> fields,
                                            const segment::RowIds& rows) const {
  std::vector<std::string> lent;
  for (const query::MatchedField& matched : limit_.step_matched)
    if (std::ranges::count(fields, matched.field) > 0 &&
        TRY(reader.use_windows(matched, rows.size())))
      lent.push_back(matched.field);
  event::EventBatch batch =
      fields.empty() ? event::EventBatch(rows.size()) : TRY(reader.read(fields, rows));
  for (const std::string& field : lent) reader.drop_windows(field);
  query::ExpressionMemory made(execution_);
  for (const query::TransformPtr& step : limit_.steps) {
    batch = TRY(step->apply(std::move(batch)));
    TRY(made.check(step->command()));
  }
  event::EventBatch keys(rows.size());
  for (std::size_t i = 0; i < keys_.size(); ++i)
    keys.set(keys_[i].field, query::resolve_field(batch, limit_.order[i].field));
  return keys;
}

Result<> BestRows::drop_losers(UnitReader& reader, segment::RowIds& rows) const {
  const auto last = worst();
  const spl2::SortKey& key = keys_.front();
  if (last == nullptr || key.of_levels || rows.size() < kFewRows) return {};
  const event::ColumnPtr of_last = query::resolve_field(*last, key.field);
  const event::ValueView border = of_last->view(0);
  if (border.type() == event::Type::kString && keys_.size() > 1 &&
      reader.is_cheap(first_key_fields_)) {
    const event::ColumnPtr texts =
        query::resolve_field(TRY(keys_of(reader, first_key_fields_, rows)), key.field);
    if (texts->kind() == event::Kind::kDictionary && !texts->has_nulls())
      keep_entries_up_to(of_last, key.descending, *texts, rows);
  }
  const bool is_int = border.type() == event::Type::kInt;
  if (!is_int && border.type() != event::Type::kFloat) return {};
  const double number = is_int ? static_cast<double>(border.as_int()) : border.as_float();
  const event::ColumnPtr column =
      query::resolve_field(TRY(keys_of(reader, first_key_fields_, rows)), key.field);
  // Nulls sort lowest, whatever stands in their place.
  if (!key.descending && column->has_nulls()) return {};
  if (column->kind() == event::Kind::kInt)
    keep_up_to(number, key.descending, *column, column->int_values(), rows);
  if (column->kind() == event::Kind::kFloat)
    keep_up_to(number, key.descending, *column, column->float_values(), rows);
  return {};
}

Result<> BestRows::add(std::uint32_t unit, UnitReader& reader, const query::RowMask& mask) {
  segment::RowIds rows = reader.in_order(mask);
  event::EventBatch keys;
  if (!keys_.empty()) {
    TRY(drop_losers(reader, rows));
    if (rows.empty()) return {};
    keys = TRY(keys_of(reader, key_fields_, rows));
    segment::RowIds best = best_of(keys);
    keys = keys.take(best);
    for (std::uint32_t& place : best) place = rows[place];
    rows = std::move(best);
  }
  if (rows.empty()) return {};
  const std::vector<std::string> of_order = {std::string(event::kTime), std::string(kOffsetColumn),
                                             std::string(kPartitionColumn),
                                             std::string(kRankColumn)};
  event::EventBatch batch = TRY(reader.read(of_order, rows));
  for (const event::Field& key : keys.fields()) batch.set(key.name, key.column);
  std::vector<std::int64_t> origins;
  for (const std::uint32_t row : rows) origins.push_back(std::int64_t{unit} << kUnitShift | row);
  batch.set(kOriginColumn, event::Column::ints(std::move(origins)));
  return merge(std::move(batch));
}

Result<> BestRows::merge(event::EventBatch rows) {
  const base::MutexLock lock(mutex_);
  if (best_.rows() > 0) rows = event::concat(std::vector{best_, std::move(rows)});
  if (base::must_stop()) return Error{ErrorCode::kCancelled, "nobody wants the rows"};
  segment::RowIds order = TRY(SortKeys(rows, whole_order_).sorted_rows(execution_.cancellation));
  order.resize(std::min<std::size_t>(order.size(), limit_.rows));
  best_ = event::compact(rows.take(order));
  if (best_.rows() == limit_.rows)
    worst_ = std::make_shared<const event::EventBatch>(best_.slice(best_.rows() - 1, 1));
  return {};
}

std::map<std::uint32_t, segment::RowIds> BestRows::rows_by_unit() const {
  const base::MutexLock lock(mutex_);
  std::map<std::uint32_t, segment::RowIds> rows;
  if (best_.rows() == 0) return rows;
  for (const std::int64_t origin : (*best_.find(kOriginColumn))->int_values())
    rows[static_cast<std::uint32_t>(origin >> kUnitShift)].push_back(
        static_cast<std::uint32_t>(origin));
  return rows;
}

std::vector<std::uint32_t> most_promising_first(std::span<const Unit> units,
                                                const query::ScanLimit& limit) {
  const query::ScanLimit::Key& key = limit.order.front();
  std::vector<event::Value> best;
  for (const Unit& unit : units) best.push_back(best_value(unit, limit));
  std::vector<std::uint32_t> order = query::row_numbers(units.size());
  std::ranges::sort(order, [&](std::uint32_t a, std::uint32_t b) {
    if (best[a].is_null() != best[b].is_null()) return best[a].is_null();
    const int sign = event::sort_compare(best[a], best[b]);
    return sign == 0 ? a < b : key.descending == (sign > 0);
  });
  return order;
}

}  // namespace lynxdb::scan
