#include "storage/store/row_order.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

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

// The fields of the batches that rows are gathered from, in the order of their first appearance.
class GatheredFields {
 public:
  struct Field {
    std::string_view name;
    std::vector<SourceColumn> columns{};
    std::size_t next = 0;  // The field that followed it in the last batch.
  };

  void add(const event::EventBatch& batch, std::uint32_t source) {
    std::optional<std::size_t> previous;
    for (const event::Field& field : batch.fields()) {
      const std::size_t number = number_of(field.name, previous ? fields_[*previous].next : 0);
      fields_[number].columns.push_back({source, &field.column});
      if (previous) fields_[*previous].next = number;
      previous = number;
    }
  }

  const std::vector<Field>& all() const { return fields_; }

 private:
  std::size_t number_of(std::string_view name, std::size_t guess) {
    if (guess < fields_.size() && fields_[guess].name == name) return guess;
    const auto [entry, is_new] = numbers_.try_emplace(name, fields_.size());
    if (is_new) fields_.push_back({.name = name});
    return entry->second;
  }

  std::vector<Field> fields_;
  std::unordered_map<std::string_view, std::size_t> numbers_;
};

}  // namespace

event::EventBatch gather(std::span<const event::EventBatch* const> batches,
                         std::span<const RowRef> rows) {
  rows = rows.first(std::min(rows.size(), kGatherRowsMax));
  std::vector<std::uint32_t> source_of(batches.size(), event::kNoRow);
  std::uint32_t sources = 0;
  GatheredFields found;
  std::vector<SourceRow> places;
  places.reserve(rows.size());
  for (const RowRef& row : rows) {
    std::uint32_t& source = source_of[row.batch];
    if (source == event::kNoRow) {
      source = sources++;
      found.add(*batches[row.batch], source);
    }
    if (!places.empty() && (places.size() + 1) * found.all().size() > kGatherCellsMax) break;
    places.push_back({source, row.row});
  }

  const ColumnGatherer gatherer(places, sources);
  std::vector<event::Field> fields;
  for (const GatheredFields::Field& field : found.all())
    if (event::ColumnPtr column = gatherer.gather(field.columns))
      fields.push_back({.name = std::string(field.name), .column = std::move(column)});
  event::EventBatch batch(places.size());
  batch.replace_fields(std::move(fields));
  return batch;
}

}  // namespace lynxdb::storage
