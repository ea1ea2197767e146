#include "storage/store/compaction/merge_layers.h"

#include <algorithm>
#include <limits>
#include <map>
#include <numeric>
#include <optional>
#include <utility>

namespace lynxdb::storage {
namespace {

constexpr std::int64_t kTieBreakMax = std::numeric_limits<std::uint32_t>::max();

// One row group as a layer.
MergeLayer layer_of_row_group(const segment::Footer& footer, std::size_t number,
                              std::optional<std::uint32_t> tie_column) {
  constexpr std::uint64_t kCellBytes = 12;
  const segment::RowGroup& group = footer.row_groups[number];
  MergeLayer layer{{number, number + 1, group.rows, group.time_min_ns, group.time_max_ns}};
  // Its lines, the same text in fields, and the cells.
  layer.decoded_bytes =
      group.rows * ((2 * (footer.raw_bytes / footer.rows)) + (kCellBytes * group.columns.size()));
  for (const segment::ColumnChunk& chunk : group.columns)
    if (chunk.mixed) layer.decoded_bytes += group.rows * (sizeof(event::Value) - kCellBytes);
  const segment::ColumnChunk* ties = tie_column ? group.find(*tie_column) : nullptr;
  if (ties == nullptr) return layer;
  const bool has_bounds = ties->null_count == 0 && ties->min.type() == event::Type::kInt &&
                          ties->max.type() == event::Type::kInt && ties->min.as_int() >= 0 &&
                          ties->min.as_int() <= ties->max.as_int() &&
                          ties->max.as_int() <= kTieBreakMax;
  layer.tie_min = has_bounds ? ties->min.as_int() : 0;
  layer.tie_max = has_bounds ? ties->max.as_int() : kTieBreakMax;
  return layer;
}

void extend_layer(MergeLayer& layer, const MergeLayer& next) {
  layer.end = next.end;
  layer.rows += next.rows;
  layer.time_min_ns = std::min(layer.time_min_ns, next.time_min_ns);
  layer.time_max_ns = std::max(layer.time_max_ns, next.time_max_ns);
  layer.tie_min = std::min(layer.tie_min, next.tie_min);
  layer.tie_max = std::max(layer.tie_max, next.tie_max);
  layer.decoded_bytes += next.decoded_bytes;
}

double nanoseconds_between(std::int64_t low_ns, std::int64_t high_ns) {
  return static_cast<double>(high_ns) - static_cast<double>(low_ns);
}

}  // namespace

std::vector<MergeLayer> layers_of(std::span<const segment::Footer* const> inputs) {
  std::vector<MergeLayer> layers;
  for (auto input = static_cast<std::uint32_t>(inputs.size()); input-- > 0;) {
    const segment::Footer& footer = *inputs[input];
    const std::optional<std::uint32_t> tie_column = footer.column_named(segment::kTieBreak);
    for (const segment::Stripe& stripe : segment::stripes_of(footer)) {
      const std::size_t first = layers.size();
      for (std::size_t i = stripe.begin; i < stripe.end; ++i) {
        layers.push_back(layer_of_row_group(footer, i, tie_column));
        layers.back().input = input;
        // A layer begins only where all later tie-breaks are higher than all earlier ones.
        while (layers.size() > first + 1 &&
               layers.back().tie_min <= layers[layers.size() - 2].tie_max) {
          extend_layer(layers[layers.size() - 2], layers.back());
          layers.pop_back();
        }
      }
    }
  }
  return layers;
}

bool can_stack(std::span<const MergeLayer> layers) {
  // A scan in time order holds all rows that have one time and one stripe at once.
  constexpr std::uint64_t kRowsOfOneTimeMax = std::uint64_t{1} << 20U;
  std::map<std::int64_t, std::uint64_t> rows_by_time;
  std::uint64_t ties = 0;
  for (const MergeLayer& layer : layers) {
    ties += std::max(layer.rows, static_cast<std::uint64_t>(layer.tie_max - layer.tie_min) + 1);
    if (layer.time_min_ns != layer.time_max_ns) continue;
    std::uint64_t& rows = rows_by_time[layer.time_min_ns];
    rows += layer.rows;
    if (rows > kRowsOfOneTimeMax) return false;
  }
  return ties <= static_cast<std::uint64_t>(kTieBreakMax);
}

bool has_harmless_overlap(std::span<const MergeLayer> layers, std::size_t layer) {
  // A search of a few minutes reads much of such a layer anyway. Live flushes are shorter.
  constexpr double kShortNs = 600e9;
  const MergeLayer& own = layers[layer];
  bool overlaps = false;
  double others = 0;  // Row groups times nanoseconds.
  for (std::size_t i = 0; i < layers.size(); ++i) {
    const MergeLayer& other = layers[i];
    const std::int64_t low_ns = std::max(own.time_min_ns, other.time_min_ns);
    const std::int64_t high_ns = std::min(own.time_max_ns, other.time_max_ns);
    const bool are_in_order =
        i < layer ? other.time_min_ns >= own.time_max_ns : own.time_min_ns >= other.time_max_ns;
    if (i == layer || low_ns > high_ns || are_in_order) continue;
    overlaps = true;
    others += static_cast<double>(other.end - other.begin) * nanoseconds_between(low_ns, high_ns);
  }
  const double length_ns = nanoseconds_between(own.time_min_ns, own.time_max_ns);
  // Otherwise a moment may have half as many row groups again.
  return overlaps && (length_ns <= kShortNs ||
                      2 * others <= static_cast<double>(own.end - own.begin) * length_ns);
}

std::vector<std::uint64_t> concurrent_bytes(std::span<const MergeLayer> layers) {
  std::vector<std::size_t> order(layers.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::sort(order, [&](std::size_t a, std::size_t b) {
    return std::pair(layers[b].time_max_ns, a) < std::pair(layers[a].time_max_ns, b);
  });
  std::vector<std::uint64_t> peaks(layers.size());
  std::vector<std::size_t> open;
  for (const std::size_t next : order) {
    std::erase_if(open,
                  [&](std::size_t i) { return layers[i].time_min_ns >= layers[next].time_max_ns; });
    open.push_back(next);
    std::uint64_t bytes = 0;
    for (const std::size_t i : open) bytes += layers[i].decoded_bytes;
    for (const std::size_t i : open) peaks[i] = std::max(peaks[i], bytes);
  }
  return peaks;
}

}  // namespace lynxdb::storage
