#include "storage/segment/sparse_events.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

#include "data/event/attached_fields.h"

namespace lynxdb::segment {
namespace {

// Smaller batches are not worth a look.
constexpr std::size_t kSmallCells = std::size_t{16} << 10U;
// An empty cell takes 8 bytes or more, a field of a batch some hundreds: with fewer cells for each
// value the fields of more batches would take what the cells no longer do.
constexpr std::size_t kCellsPerValue = 32;

bool is_sparse(const event::EventBatch& batch) {
  const std::size_t cells = batch.rows() * batch.field_count();
  if (cells <= kSmallCells) return false;
  std::size_t values = 0;
  for (const event::Field& field : batch.fields())
    values += batch.rows() - field.column->null_count();
  return cells > kCellsPerValue * values;
}

// kAttachedNames has a meaning even when it is empty.
event::EventBatch dense_slice(const event::EventBatch& batch, std::size_t begin, std::size_t rows) {
  event::EventBatch part = without_empty_columns(batch.slice(begin, rows));
  if (batch.find(event::kAttachedNames) != nullptr && part.find(event::kAttachedNames) == nullptr)
    part.set(event::kAttachedNames, event::Column::nulls(rows));
  return part;
}

// Null if the column is better left as it is.
event::ColumnPtr coded_sparse_strings(const event::Column& column) {
  constexpr std::size_t kRowsMin = 128;
  constexpr std::size_t kRowsPerValueMin = 4;
  // A dictionary's text counts as memory even where it is part of `_raw`.
  constexpr std::size_t kTextBytesPerRowMax = 4;
  const std::size_t rows = column.size();
  if (column.kind() != event::Kind::kString || rows < kRowsMin) return nullptr;
  const std::size_t values = rows - column.null_count();
  if (values == 0 || values * kRowsPerValueMin > rows) return nullptr;
  const std::span<const std::string_view> texts = column.string_values();
  std::size_t text_bytes = 0;
  column.null_bitmap().for_each_present(rows,
                                        [&](std::size_t row) { text_bytes += texts[row].size(); });
  if (text_bytes > kTextBytesPerRowMax * rows) return nullptr;
  // Equal values are not looked for: a dictionary may hold a string twice.
  std::vector<std::uint32_t> codes(rows);
  std::vector<std::string_view> entries;
  entries.reserve(values);
  column.null_bitmap().for_each_present(rows, [&](std::size_t row) {
    codes[row] = static_cast<std::uint32_t>(entries.size());
    entries.push_back(texts[row]);
  });
  return event::Column::dictionary(std::move(codes),
                                   event::Column::strings(std::move(entries), column.owners()),
                                   column.null_bitmap());
}

void split(event::EventBatch batch, EventParts& parts) {
  if (batch.rows() < 2 || !is_sparse(batch))
    return parts.push_back(
        std::make_shared<const event::EventBatch>(with_sparse_strings_coded(std::move(batch))));
  const std::size_t half = batch.rows() / 2;
  event::EventBatch second = dense_slice(batch, half, batch.rows() - half);
  batch = dense_slice(batch, 0, half);
  split(std::move(batch), parts);
  split(std::move(second), parts);
}

}  // namespace

std::size_t FieldNames::rows_max(std::size_t cells_max) const {
  return std::max<std::size_t>(cells_max / std::max<std::size_t>(names_.size(), 1), 1);
}

event::EventBatch without_empty_columns(const event::EventBatch& batch) {
  std::vector<event::Field> kept;
  for (const event::Field& field : batch.fields())
    if (field.column->null_count() < batch.rows()) kept.push_back(field);
  if (kept.size() == batch.field_count()) return batch;
  event::EventBatch result = batch;
  result.replace_fields(std::move(kept));
  return result;
}

event::EventBatch with_sparse_strings_coded(event::EventBatch batch) {
  // Setting a field that exists moves none of them.
  for (const event::Field& field : batch.fields()) {
    if (field.name == event::kRaw) continue;
    if (event::ColumnPtr coded = coded_sparse_strings(*field.column))
      batch.set(field.name, std::move(coded));
  }
  return batch;
}

EventParts split_sparse(event::EventBatch batch) {
  EventParts parts;
  split(std::move(batch), parts);
  return parts;
}

}  // namespace lynxdb::segment
