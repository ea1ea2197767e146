#include "query/groups/group_rows.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "data/event/column_codec.h"
#include "data/event/row_weights.h"
#include "query/expression/nodes/field.h"
#include "query/groups/keys/byte_codec.h"
#include "query/groups/keys/explode_lists.h"
#include "query/groups/keys/overflow_escape.h"

namespace lynxdb::query {

namespace {

// A value for each row that repeats its event, null for the others.
ColumnPtr repeats(const ExplodedKeys& keys, std::size_t rows) {
  if (keys.repeats.empty()) return event::Column::nulls(rows);
  event::ColumnBuilder builder;
  builder.reserve(keys.repeats.size());
  for (const bool repeat : keys.repeats)
    builder.append(repeat ? event::ValueView::boolean(true) : event::ValueView());
  return builder.finish();
}

// Replaces each column that is not null by change(column).
template <typename Change>
void change_columns(GroupColumns& all, const Change& change) {
  const auto replace = [&](ColumnPtr& column) {
    if (column) column = change(column);
  };
  std::ranges::for_each(all.keys, replace);
  std::ranges::for_each(all.arguments, replace);
  replace(all.time);
  replace(all.weights);
}

}  // namespace

GroupInputs::GroupInputs(const AggregationSpec& spec, const event::EventBatch& batch)
    : GroupColumns{batch.rows(), {}, {}, nullptr, event::find_weights(batch), batch.sequence()} {
  keys.reserve(spec.keys.size());
  for (const AggregationSpec::Key& key : spec.keys) keys.push_back(key.expr->evaluate(batch));
  if (spec.overflows) std::ranges::transform(keys, keys.begin(), escape_overflow_keys);
  for (const AggregationSpec::Call& call : spec.calls) {
    arguments.push_back(call.argument ? call.argument->evaluate(batch) : nullptr);
    if (!time && needs_time(call.aggregate)) time = resolve_field(batch, event::kTime);
  }
}

GroupInputs GroupInputs::slice(std::size_t begin, std::size_t end) const {
  GroupInputs part = *this;
  part.first_row += begin;
  part.size = end - begin;
  change_columns(part,
                 [&](const ColumnPtr& column) { return event::slice(column, begin, part.size); });
  return part;
}

GroupRows::GroupRows(const AggregationSpec& spec, GroupInputs inputs)
    : GroupColumns(std::move(static_cast<GroupColumns&>(inputs))) {
  ExplodedKeys exploded = explode_lists(
      std::exchange(keys, {}),
      {.keeps_repeats = spec.keeps_repeats, .overflows = spec.overflows, .carried = arguments});
  if (exploded.exploded) {
    size = exploded.rows.size();
    change_columns(*this,
                   [&](const ColumnPtr& column) { return event::take(column, exploded.rows); });
  }
  for (std::size_t i = 0; i < arguments.size(); ++i)
    if (spec.calls[i].repeats_of_last_key) arguments[i] = repeats(exploded, size);
  keys = std::move(exploded.columns);
  batch_rows = std::move(exploded.rows);
  if (inputs.first_row == 0) return;
  batch_rows.resize(size);
  if (!exploded.exploded) std::iota(batch_rows.begin(), batch_rows.end(), 0U);
  for (std::uint32_t& row : batch_rows) row += static_cast<std::uint32_t>(inputs.first_row);
}

GroupRows GroupRows::take(std::span<const std::uint32_t> rows) const {
  GroupRows taken;
  static_cast<GroupColumns&>(taken) = *this;
  taken.size = rows.size();
  change_columns(taken, [&](const ColumnPtr& column) { return event::take(column, rows); });
  taken.batch_rows.assign(rows.begin(), rows.end());
  if (!batch_rows.empty())
    for (std::uint32_t& row : taken.batch_rows) row = batch_rows[row];
  return taken;
}

std::size_t GroupRows::memory_bytes() const {
  std::size_t bytes = 0;
  for (const auto* columns : {&keys, &arguments})
    for (const ColumnPtr& column : *columns)
      if (column) bytes += column->memory_bytes() - sizeof(event::Column);
  return bytes;
}

// size:varint sequence:varint, then keys, arguments, time, weights and rows, each as `0 | 1
// column`.
void GroupRows::encode(const AggregationSpec& spec, std::string& out) const {
  const auto put = [&](const ColumnPtr& column) {
    out.push_back(column ? 1 : 0);
    if (column) event::encode_column(*column, nullptr, out);
  };
  base::put_varint(size, out);
  base::put_varint(sequence, out);
  std::ranges::for_each(keys, put);
  std::ranges::for_each(arguments, put);
  put(time);
  put(weights);
  const bool has_order =
      !batch_rows.empty() &&
      std::ranges::any_of(spec.calls, needs_order, &AggregationSpec::Call::aggregate);
  put(has_order ? event::Column::ints({batch_rows.begin(), batch_rows.end()}) : nullptr);
}

Result<GroupRows> GroupRows::decode(const AggregationSpec& spec, std::string_view bytes) {
  base::ByteReader in(bytes);
  GroupRows rows;
  rows.size = in.varint();
  rows.sequence = in.varint();
  const auto next = [&]() -> Result<ColumnPtr> {
    if (in.fixed<std::uint8_t>() == 0) return ColumnPtr();
    return event::decode_column(in, rows.size, nullptr, nullptr);
  };
  while (rows.keys.size() < spec.keys.size()) rows.keys.push_back(TRY(next()));
  while (rows.arguments.size() < spec.calls.size()) rows.arguments.push_back(TRY(next()));
  rows.time = TRY(next());
  rows.weights = TRY(next());
  if (const ColumnPtr order = TRY(next()))
    for (const std::int64_t row : order->int_values())
      rows.batch_rows.push_back(static_cast<std::uint32_t>(row));
  if (in.failed()) return corrupt_state();
  return rows;
}

}  // namespace lynxdb::query
