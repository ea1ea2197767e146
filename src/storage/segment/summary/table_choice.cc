#include "storage/segment/summary/table_choice.h"

#include <algorithm>
#include <array>
#include <utility>

#include "storage/segment/summary/table_codec.h"

namespace lynxdb::segment::summary {
namespace {

// Fewer cells are read in a tenth of a millisecond.
constexpr std::size_t kRollupCellsMin = 12'000;
constexpr std::size_t kRollupGainMin = 3;
constexpr std::size_t kFewValuesMax = 1000;

enum class RollupLabels : std::uint8_t { kAll, kWithFewValues, kServices, kLevels };

bool is_in_rollup(RollupLabels wanted, const Label& label, LabelKind kind) {
  if (wanted == RollupLabels::kAll || label.values.size() == 1) return true;
  if (wanted == RollupLabels::kWithFewValues) return label.values.size() <= kFewValuesMax;
  if (wanted == RollupLabels::kLevels) return kind == LabelKind::kLevel;
  return kind <= LabelKind::kService || kind == LabelKind::kStatus;
}

bool table_fits(const Table& table, std::size_t bytes_max) {
  return table.labels.size() <= kLabelsMax && table.sets <= kSetsMax &&
         table.cells.size() <= kCellsMax && table.estimated_bytes() <= bytes_max;
}

// The largest number in [low, high] that passes, or `low`.
std::size_t largest_passing(std::size_t low, std::size_t high, const auto& passes) {
  for (std::size_t tried = high; low < high; tried = (low + high + 1) / 2) {
    if (passes(tried))
      low = tried;
    else
      high = tried - 1;
  }
  return low;
}

}  // namespace

std::optional<Table> fit_table(Table table, const NameSet& stream_labels, std::size_t bytes_max) {
  table = table.reduced(table.all_labels(), table.minutes, RowGroups::kKeep);
  if (table_fits(table, bytes_max)) return table;

  const auto rank = [&](const Label* label) {
    if (label->values.size() == 1) return LabelKind::kInstance;
    return std::max(kind_of_label(label->name, stream_labels), LabelKind::kInstance);
  };
  std::vector<const Label*> labels = table.all_labels();
  std::ranges::sort(
      labels, {}, [&](const Label* label) { return std::pair(rank(label), label->values.size()); });
  std::int32_t minutes = kPeriodMinutes.back();
  const auto with_first = [&](std::size_t count) {
    return table.reduced(std::span(labels).first(count), minutes, RowGroups::kKeep);
  };
  const auto fits = [&](std::size_t count) { return table_fits(with_first(count), bytes_max); };
  const std::size_t needed = largest_passing(
      0, static_cast<std::size_t>(std::ranges::count(labels, LabelKind::kInstance, rank)), fits);
  for (const std::int32_t period : kPeriodMinutes) {
    minutes = period;
    if (minutes >= table.minutes && fits(needed))
      return with_first(largest_passing(needed, labels.size(), fits));
  }
  return std::nullopt;
}

std::vector<Table> with_rollups(Table table, const NameSet& stream_labels) {
  using enum RollupLabels;
  const std::int32_t shortest = table.minutes;
  const std::int32_t longest = kPeriodMinutes.back();
  const std::array rollups{std::pair(kServices, shortest), std::pair(kLevels, shortest),
                           std::pair(kAll, longest), std::pair(kWithFewValues, longest),
                           std::pair(kServices, longest)};
  std::vector<Table> tables;
  tables.push_back(std::move(table));
  for (const auto& [wanted, minutes] : rollups) {
    std::vector<const Label*> labels;
    for (const Label& label : tables.front().labels)
      if (is_in_rollup(wanted, label, kind_of_label(label.name, stream_labels)))
        labels.push_back(&label);
    const Table* parent = &tables.front();
    for (const Table& other : tables) {
      const auto has = [&](const Label* label) { return other.find(label->name) != nullptr; };
      if (other.cells.size() < parent->cells.size() && other.minutes <= minutes &&
          std::ranges::all_of(labels, has))
        parent = &other;
    }
    if (parent->cells.size() < kRollupCellsMin) continue;
    for (const Label*& label : labels) label = parent->find(label->name);
    Table rollup = parent->reduced(labels, minutes, RowGroups::kMerge);
    if (kRollupGainMin * rollup.cells.size() <= parent->cells.size())
      tables.push_back(std::move(rollup));
  }
  return tables;
}

}  // namespace lynxdb::segment::summary
