#include "query/scan/sparse_rows.h"

#include <map>
#include <unordered_set>
#include <utility>

#include "platform/base/stop_scope.h"
#include "query/scan/newest_first.h"

namespace lynxdb::scan {
namespace {

std::size_t heap_bytes_of(event::ValueView value) {
  if (value.type() == event::Type::kString) return value.as_string().size();
  if (value.type() != event::Type::kList) return 0;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < value.list_size(); ++i)
    bytes += sizeof(event::Value) + heap_bytes_of(value.list_at(i));
  return bytes;
}

}  // namespace

// Copying values one by one costs about as much as 32 empty cells each. For very large batches,
// memory matters more than speed.
bool is_too_sparse(std::uint64_t cells, std::uint64_t values) {
  constexpr std::uint64_t kSmallBatchCells = 128U << 10U;
  constexpr std::uint64_t kHugeBatchCells = 16U << 20U;
  return cells > kSmallBatchCells && cells > (cells > kHugeBatchCells ? 8 : 32) * values;
}

std::uint64_t count_values(const event::EventBatch& batch) {
  std::uint64_t values = 0;
  for (const event::Field& field : batch.fields())
    values += batch.rows() - field.column->null_count();
  return values;
}

std::uint32_t SparseRows::field_id(const std::string& name) {
  constexpr std::size_t kEntryBytes = 112;
  const auto [entry, is_new] = ids_.try_emplace(name, static_cast<std::uint32_t>(names_.size()));
  if (is_new) {
    names_.push_back(name);
    bytes_ += kEntryBytes + 2 * name.size();
  }
  return entry->second;
}

void SparseRows::add_rows(const event::EventBatch& batch) {
  event::EventBatch& keys = sort_keys_.emplace_back(batch.rows());
  for (const std::string_view name : {event::kTime, kOffsetColumn, kPartitionColumn, kRankColumn})
    if (const event::ColumnPtr* column = batch.find(name)) keys.set(name, *column);
  rows_.resize(rows_.size() + batch.rows());
  bytes_ += keys.memory_bytes() + batch.rows() * sizeof(Row);
  add_fields(batch);
}

void SparseRows::add_fields(const event::EventBatch& batch) {
  const std::size_t first = rows_.size() - batch.rows();
  for (const event::Field& field : batch.fields()) {
    const event::Column& column = *field.column;
    if (column.null_count() == batch.rows()) continue;
    const std::uint32_t id = field_id(field.name);
    column.null_bitmap().for_each_present(batch.rows(), [&](std::size_t row) {
      const event::ValueView value = column.view(row);
      if (value.is_null()) return;
      rows_[first + row].push_back({id, value.to_value()});
      bytes_ += sizeof(Cell) + heap_bytes_of(value);
    });
  }
}

void SparseRows::sort() {
  const event::EventBatch keys = event::concat(std::exchange(sort_keys_, {}));
  if (base::must_stop()) return;
  std::vector<Row> sorted;
  sorted.reserve(rows_.size());
  for (const std::uint32_t row : rows_newest_first(keys)) sorted.push_back(std::move(rows_[row]));
  rows_ = std::move(sorted);
}

std::size_t SparseRows::end_of_next_batch() const {
  constexpr std::size_t kCellsPerValue = 12;
  constexpr std::size_t kBatchCellsMax = 1U << 20U;
  std::unordered_set<std::uint32_t> fields;
  std::size_t values = 0;
  for (std::size_t end = next_; end < rows_.size(); ++end) {
    for (const Cell& cell : rows_[end]) fields.insert(cell.field);
    values += rows_[end].size();
    const std::size_t cells = (end - next_ + 1) * fields.size();
    if (end > next_ && (cells > kCellsPerValue * values || cells > kBatchCellsMax)) return end;
  }
  return rows_.size();
}

event::EventBatch SparseRows::take() {
  const std::size_t rows = end_of_next_batch() - next_;
  const auto texts = std::make_shared<event::Arena>();
  std::map<std::uint32_t, event::ColumnBuilder> columns;
  for (std::size_t row = 0; row < rows; ++row) {
    for (const Cell& cell : std::exchange(rows_[next_++], {})) {
      event::ColumnBuilder& column = columns[cell.field];
      column.append_nulls(row - column.size());
      if (cell.value.type() == event::Type::kString)
        column.append_borrowed_string(texts->copy(cell.value.as_string()));
      else
        column.append(cell.value);
    }
  }
  std::vector<event::Field> fields;
  fields.reserve(columns.size());
  for (auto& [id, column] : columns) {
    column.append_nulls(rows - column.size());
    column.add_owner(texts);
    fields.push_back({.name = names_[id], .column = column.finish()});
  }
  event::EventBatch batch(rows);
  batch.replace_fields(std::move(fields));
  return batch;
}

}  // namespace lynxdb::scan
