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

std::optional<Table> reduced_within(const Table& table, std::span<const Label* const> labels,
                                    std::int32_t minutes, std::size_t bytes_max) {
  if (labels.size() > kLabelsMax) return std::nullopt;
  const std::size_t cells_max = std::min(kCellsMax, bytes_max / kBytesPerCell);
  Table result = table.reduced(labels, minutes, RowGroups::kKeep, cells_max);
  if (result.cells.size() > cells_max || result.sets > kSetsMax ||
      result.estimated_bytes() > bytes_max)
    return std::nullopt;
  return result;
}

// With as many of the first labels as fit, and at least `least`.
std::optional<Table> with_most_labels(const Table& table, std::span<const Label* const> labels,
                                      std::size_t least, std::int32_t minutes,
                                      std::size_t bytes_max) {
  std::optional<Table> best;
  for (std::size_t end = labels.size() + 1, tried = end - 1; least < end;
       tried = (least + end) / 2) {
    if (auto fitted = reduced_within(table, labels.first(tried), minutes, bytes_max)) {
      best = std::move(fitted);
      least = tried + 1;
    } else {
      end = tried;
    }
  }
  return best;
}

}  // namespace

std::optional<Table> fit_table(Table table, const NameSet& stream_labels, std::size_t bytes_max) {
  table = table.reduced(table.all_labels(), table.minutes, RowGroups::kKeep);
  if (table.labels.size() <= kLabelsMax && table.sets <= kSetsMax &&
      table.estimated_bytes() <= std::min(bytes_max, kBytesPerCell * kCellsMax))
    return table;

  const auto rank = [&](const Label* label) {
    if (label->values.size() == 1) return LabelKind::kInstance;
    return std::max(kind_of_label(label->name, stream_labels), LabelKind::kInstance);
  };
  std::vector<const Label*> labels = table.all_labels();
  std::ranges::sort(
      labels, {}, [&](const Label* label) { return std::pair(rank(label), label->values.size()); });
  const auto preferred =
      static_cast<std::size_t>(std::ranges::count(labels, LabelKind::kInstance, rank));
  std::optional<Table> best = with_most_labels(table, std::span(labels).first(preferred), 0,
                                               kPeriodMinutes.back(), bytes_max);
  if (!best) return best;
  const std::size_t kept = best->labels.size();
  for (const std::int32_t minutes : kPeriodMinutes) {
    if (minutes < table.minutes || minutes >= best->minutes) continue;
    if (auto finer = reduced_within(table, std::span(labels).first(kept), minutes, bytes_max))
      best = std::move(finer);
  }
  if (kept < preferred) return best;
  if (auto more = with_most_labels(table, labels, kept + 1, best->minutes, bytes_max)) return more;
  return best;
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
    Table rollup =
        parent->reduced(labels, minutes, RowGroups::kMerge, parent->cells.size() / kRollupGainMin);
    if (kRollupGainMin * rollup.cells.size() <= parent->cells.size())
      tables.push_back(std::move(rollup));
  }
  return tables;
}

}  // namespace lynxdb::segment::summary
