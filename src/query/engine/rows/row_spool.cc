#include "query/engine/rows/row_spool.h"

#include <utility>

#include "platform/base/bytes.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {

Result<> RowSpool::add(const std::vector<event::ValueView>& row) {
  for (std::size_t i = 0; i < builders_.size(); ++i) builders_[i].append(row[i]);
  return builders_.front().size() < kBatchRows ? Result<>() : flush();
}

Result<> RowSpool::flush() {
  event::EventBatch batch(builders_.front().size());
  if (batch.rows() == 0) return {};
  for (std::size_t i = 0; i < names_.size(); ++i) batch.set(names_[i], builders_[i].finish(), true);
  batch.set_ordered(true);
  return spool_.add(batch);
}

Result<std::optional<event::EventBatch>> RowSpool::next() {
  if (!std::exchange(is_read_, true)) {
    TRY(flush());
    TRY(spool_.finish());
  }
  return spool_.next();
}

void row_key(std::span<const event::ColumnPtr> columns, std::size_t row, std::string& key) {
  key.clear();
  for (const event::ColumnPtr& column : columns) {
    event::append_text(column->view(row), key);
    base::put_fixed(column->is_null(row) ? UINT32_MAX : static_cast<std::uint32_t>(key.size()),
                    key);
  }
}

std::vector<event::ColumnPtr> resolve_fields(const event::EventBatch& batch,
                                             std::span<const std::string> names) {
  std::vector<event::ColumnPtr> columns;
  for (const std::string& name : names) columns.push_back(resolve_field(batch, name));
  return columns;
}

}  // namespace lynxdb::query
