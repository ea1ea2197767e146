#include <algorithm>

#include "data/event/attached_fields.h"
#include "data/event/label_fields.h"
#include "query/scan/unit_scan.h"

namespace lynxdb::scan {
namespace {

using event::EventBatch;
using query::ScanFilter;

// With the stored fields of the row group in place of the spelling requests.
std::vector<std::string> with_spellings(const std::vector<std::string>& fields,
                                        const segment::Footer& footer,
                                        const segment::RowGroup& group) {
  std::vector<std::string> stored;
  for (const std::string& field : fields) {
    if (!event::is_spelling_request(field)) {
      stored.push_back(field);
      continue;
    }
    if (event::is_spelled_as(event::kIndex, field)) stored.emplace_back(event::kIndex);
    for (const segment::ColumnChunk& chunk : group.columns)
      if (event::is_spelled_as(footer.columns[chunk.column], field))
        stored.push_back(footer.columns[chunk.column]);
  }
  return stored;
}

// Whether no row of the row group can pass `filter`.
bool excludes(const ScanFilter& filter, const segment::Footer& footer,
              const segment::RowGroup& group) {
  // The bounds of `_raw` say nothing about words in attached fields.
  if (std::ranges::count(filter.fields, event::kRaw) > 0 &&
      footer.column_named(event::kAttachedNames))
    return false;
  if (std::ranges::count(filter.fields, event::kLabelNames) > 0) return false;
  const std::vector<std::string> fields = with_spellings(filter.fields, footer, group);
  EventBatch row(1);
  for (const std::string& field : fields) {
    const auto column = footer.column_named(field);
    const segment::ColumnChunk* chunk = column ? group.find(*column) : nullptr;
    if (chunk == nullptr || chunk->null_count == group.rows) continue;  // Null in every row.
    if (chunk->mixed || chunk->min.is_null() || chunk->max.is_null()) return false;
    // What is null never meets a condition that asks for an int.
    if (filter.ints && fields.size() == 1 && chunk->type == event::Type::kInt)
      return chunk->max.as_int() < filter.ints->low || chunk->min.as_int() > filter.ints->high;
    // Equal bounds: one value in every row. (Cut strings have different bounds.)
    if (chunk->null_count > 0 || chunk->min != chunk->max) return false;
    row.set(field, event::Column::constant(chunk->min, 1));
  }
  if (footer.column_named(event::kIndex) == std::nullopt &&
      std::ranges::count(fields, event::kIndex) > 0) {
    row.set(event::kIndex, event::Column::constant(event::Value::string(footer.index), 1));
  }
  const Result<EventBatch> kept = filter.keep->apply(std::move(row));
  return kept && kept->rows() == 0;
}

}  // namespace

std::vector<const ScanFilter*> filters_by_cost(const query::ScanRequest& request) {
  std::vector<const ScanFilter*> filters;
  for (const bool text : {false, true})
    for (const ScanFilter& filter : request.filters)
      if (std::ranges::contains(filter.fields, event::kRaw) == text) filters.push_back(&filter);
  return filters;
}

std::optional<event::Skip> skip_row_group(const segment::Footer& footer,
                                          const segment::RowGroup& group,
                                          const query::ScanRequest& request) {
  for (const ScanFilter& filter : request.filters)
    if (excludes(filter, footer, group)) return event::Skip::kStats;
  return std::nullopt;
}

}  // namespace lynxdb::scan
