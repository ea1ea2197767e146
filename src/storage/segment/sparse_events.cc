#include "storage/segment/sparse_events.h"

#include <algorithm>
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

void split(event::EventBatch batch, EventParts& parts) {
  if (batch.rows() < 2 || !is_sparse(batch))
    return parts.push_back(std::make_shared<const event::EventBatch>(std::move(batch)));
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

EventParts split_sparse(event::EventBatch batch) {
  EventParts parts;
  split(std::move(batch), parts);
  return parts;
}

}  // namespace lynxdb::segment
