#include "ingest/pipelines/columns.h"

#include <algorithm>
#include <array>
#include <numeric>
#include <utility>
#include <vector>

#include "data/event/attached_fields.h"

namespace lynxdb::pipelines {
namespace {

using event::Column;
using event::ColumnPtr;

bool has_live_value(const Column& column, const query::RowMask& live) {
  if (column.kind() == event::Kind::kNull) return false;
  for (std::size_t row = 0; row < column.size(); ++row)
    if (live.test(row) && !column.is_null(row)) return true;
  return false;
}

// Requires a live value.
ColumnPtr with_used_entries(const ColumnPtr& column, const query::RowMask& live) {
  std::vector<std::uint32_t> new_code(column->dictionary()->size(), event::kNoRow);
  std::vector<std::uint32_t> used;
  std::vector<std::uint32_t> codes(column->size());
  column->null_bitmap().for_each_present(column->size(), [&](std::size_t row) {
    if (!live.test(row)) return;
    std::uint32_t& code = new_code[column->codes()[row]];
    if (code == event::kNoRow) {
      code = static_cast<std::uint32_t>(used.size());
      used.push_back(column->codes()[row]);
    }
    codes[row] = code;
  });
  if (used.size() == new_code.size()) return column;
  return Column::dictionary(std::move(codes), event::take(column->dictionary(), used),
                            column->null_bitmap());
}

}  // namespace

bool is_built_in(std::string_view field) {
  return std::ranges::contains(event::kBuiltInNames, field) || field == event::kAttachedNames;
}

void set_rows(event::EventBatch& batch, std::string_view field, std::span<const std::uint32_t> rows,
              const ColumnPtr& values) {
  if (rows.empty()) return;
  if (rows.size() == batch.rows()) return batch.set(field, values);
  const ColumnPtr* const before = batch.find(field);
  std::vector<std::uint32_t> picks(batch.rows(), event::kNoRow);
  if (before != nullptr) std::iota(picks.begin(), picks.end(), 0);
  auto next = static_cast<std::uint32_t>(before == nullptr ? 0 : batch.rows());
  for (const std::uint32_t row : rows) picks[row] = next++;
  batch.set(
      field,
      event::take(before == nullptr ? values : event::concat(std::array{*before, values}), picks));
}

void set_present_rows(event::EventBatch& batch, std::string_view field,
                      std::span<const std::uint32_t> rows, const ColumnPtr& values) {
  if (batch.find(field) == nullptr || !values->has_nulls())
    return set_rows(batch, field, rows, values);
  std::vector<std::uint32_t> present;
  std::vector<std::uint32_t> targets;
  for (std::uint32_t i = 0; i < rows.size(); ++i) {
    if (values->is_null(i)) continue;
    present.push_back(i);
    targets.push_back(rows[i]);
  }
  set_rows(batch, field, targets, event::take(values, present));
}

void remove_leftovers(event::EventBatch& batch, const query::RowMask& live) {
  std::vector<event::Field> fields;
  for (const event::Field& field : batch.fields()) {
    ColumnPtr column = field.column;
    if (!has_live_value(*column, live)) {
      // A batch that is dropped as a whole still needs its times and ids.
      if (live.any() || !is_built_in(field.name)) continue;
    } else if (column->kind() == event::Kind::kDictionary) {
      column = with_used_entries(column, live);
    } else if (column->kind() == event::Kind::kList) {
      column = Column::lists({column->offsets().begin(), column->offsets().end()},
                             event::flatten(column->elements()));
    }
    fields.push_back({field.name, std::move(column)});
  }
  batch.replace_fields(std::move(fields));
}

}  // namespace lynxdb::pipelines
