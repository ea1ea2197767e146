#include "storage/store/row_order.h"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>

#include "storage/segment/sparse_events.h"
#include "storage/store/gather_column.h"

namespace lynxdb::storage {

void sort_newest_first(std::span<const TailBatchPtr> batches, std::vector<RowRef>& rows) {
  const auto comes_first = [&](const RowRef& a, const RowRef& b) {
    if (a.time_ns != b.time_ns) return a.time_ns > b.time_ns;
    const Offset offset_a = batches[a.batch]->base_offset + a.row;
    const Offset offset_b = batches[b.batch]->base_offset + b.row;
    if (offset_a != offset_b) return offset_a > offset_b;
    return batches[a.batch]->partition < batches[b.batch]->partition;
  };
  // Most logs come oldest first.
  std::ranges::reverse(rows);
  if (!std::ranges::is_sorted(rows, comes_first)) std::sort(rows.begin(), rows.end(), comes_first);
}

namespace {

// How many of the rows are gathered.
std::size_t count_at_once(std::span<const event::EventBatch* const> batches,
                          std::span<const RowRef> rows) {
  const std::size_t rows_max = std::min(rows.size(), kGatherRowsMax);
  std::unordered_set<std::uint32_t> seen;
  segment::FieldNames names;
  for (std::size_t count = 0; count < rows_max; ++count) {
    const std::uint32_t batch = rows[count].batch;
    const bool is_known = count > 0 && rows[count - 1].batch == batch;
    if (!is_known && seen.insert(batch).second) names.add(*batches[batch]);
    if (count > 0 && count + 1 > names.rows_max(kGatherCellsMax)) return count;
  }
  return rows_max;
}

}  // namespace

event::EventBatch gather(std::span<const event::EventBatch* const> batches,
                         std::span<const RowRef> rows) {
  rows = rows.first(count_at_once(batches, rows));
  constexpr std::uint32_t kUnused = event::kNoRow;
  std::vector<std::uint32_t> source_of(batches.size(), kUnused);
  std::vector<const event::EventBatch*> sources;
  std::vector<SourceRow> places(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    std::uint32_t& source = source_of[rows[i].batch];
    if (source == kUnused) {
      source = static_cast<std::uint32_t>(sources.size());
      sources.push_back(batches[rows[i].batch]);
    }
    places[i] = {source, rows[i].row};
  }

  std::vector<event::Field> fields;
  std::vector<std::vector<event::ColumnPtr>> columns;  // Of each field in each source.
  std::unordered_map<std::string_view, std::size_t> numbers;
  for (std::size_t source = 0; source < sources.size(); ++source) {
    for (const event::Field& field : sources[source]->fields()) {
      const auto [number, is_new] = numbers.try_emplace(field.name, fields.size());
      if (is_new) {
        fields.push_back({.name = field.name, .column = nullptr});
        columns.emplace_back(sources.size());
      }
      columns[number->second][source] = field.column;
    }
  }
  for (std::size_t i = 0; i < fields.size(); ++i)
    fields[i].column = gather_column(columns[i], places);
  event::EventBatch batch(rows.size());
  batch.replace_fields(std::move(fields));
  return segment::without_empty_columns(batch);
}

}  // namespace lynxdb::storage
