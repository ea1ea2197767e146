#include "query/engine/operators/join_rows.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "data/event/packed_fields.h"
#include "query/expression/nodes/columns.h"

namespace lynxdb::query {
namespace {

event::ColumnPtr own_or_other(const event::ColumnPtr& a, const event::ColumnPtr& b) {
  if (a->null_count() == 0 || b->null_count() == b->size()) return a;
  if (a->null_count() == a->size()) return b;
  return first_present(std::array{a, b});
}

// The rows that do not print `field` as null; null when all do. Rows that kNoRow made are among
// those that do.
event::ColumnPtr unnamed_rows(const event::Field& field, std::span<const std::uint32_t> rows) {
  if (field.unnamed_rows == nullptr) return nullptr;
  std::vector<std::uint8_t> unnamed(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i)
    unnamed[i] = rows[i] != event::kNoRow && !field.prints_null(rows[i]) ? 1 : 0;
  return event::Column::bools(std::move(unnamed));
}

// Rows that print `other` as null print `field` as null.
void name_as(event::Field& field, const event::Field& other) {
  if (!other.named || (field.named && field.unnamed_rows == nullptr)) return;
  event::ColumnPtr unnamed = other.unnamed_rows;
  if (field.named && unnamed != nullptr) {
    std::vector<std::uint8_t> neither(field.column->size());
    for (std::size_t row = 0; row < neither.size(); ++row)
      neither[row] = field.prints_null(row) || other.prints_null(row) ? 0 : 1;
    unnamed = event::Column::bools(std::move(neither));
  }
  field.named = true;
  field.unnamed_rows = std::move(unnamed);
}

}  // namespace

void NamedColumns::see(const event::EventBatch& batch) {
  for (const event::Field& field : batch.fields()) {
    if (field.named && std::find(names_.begin(), names_.end(), field.name) == names_.end())
      names_.push_back(field.name);
  }
}

event::EventBatch NamedColumns::null_rows(std::size_t rows) const {
  event::EventBatch batch(rows);
  for (const std::string& name : names_) batch.set(name, event::Column::nulls(rows), true);
  return batch;
}

void NamedColumns::name_where_alone(event::EventBatch& batch, const event::Column& partners) const {
  if (!partners.has_nulls()) return;
  std::vector<std::uint8_t> has_partner(batch.rows());
  for (std::size_t row = 0; row < batch.rows(); ++row)
    has_partner[row] = partners.is_null(row) ? 0 : 1;
  const event::EventBatch nulls = null_rows(batch.rows());
  std::vector<event::Field> fields(nulls.fields().begin(), nulls.fields().end());
  const event::ColumnPtr unnamed = event::Column::bools(std::move(has_partner));
  for (event::Field& field : fields) field.unnamed_rows = unnamed;
  merge_fields(batch, fields);
}

void merge_fields(event::EventBatch& batch, std::span<const event::Field> others, bool others_win) {
  std::vector<event::Field> fields(batch.fields().begin(), batch.fields().end());
  for (const event::Field& other : others) {
    const std::optional<std::size_t> own = batch.index_of(other.name);
    if (!own) {
      fields.push_back(other);
      continue;
    }
    fields[*own].column = others_win ? own_or_other(other.column, fields[*own].column)
                                     : own_or_other(fields[*own].column, other.column);
    name_as(fields[*own], other);
  }
  batch.replace_fields(std::move(fields));
}

event::EventBatch combine(event::EventBatch left, const event::EventBatch& right,
                          std::span<const std::uint32_t> right_rows, bool overwrite) {
  std::vector<event::Field> partners;
  partners.reserve(right.field_count());
  for (const event::Field& field : right.fields()) {
    if (field.name == event::kPackedFields) continue;  // Only a scan may make references.
    partners.push_back({.name = field.name,
                        .column = event::take(field.column, right_rows),
                        .named = field.named,
                        .unnamed_rows = unnamed_rows(field, right_rows)});
  }
  merge_fields(left, partners, overwrite);
  return left;
}

}  // namespace lynxdb::query
