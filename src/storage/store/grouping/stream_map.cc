#include "storage/store/grouping/stream_map.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "storage/segment/summary/numbering.h"

namespace lynxdb::storage {
namespace {

// Shapes are numbered from 0. A cluster lists the shape of each of its sampled rows.
using ShapeCluster = std::vector<std::uint32_t>;

// Largest first, each cluster joins an earlier one that has the shapes of half of its rows.
// Returns the new number of each.
std::vector<std::uint32_t> join_similar(std::vector<ShapeCluster>& clusters, std::size_t shapes) {
  // A shape that is in more clusters than this says little about any of them.
  constexpr std::size_t kOwnersMax = 8;
  std::vector<std::uint32_t> order(clusters.size());
  std::iota(order.begin(), order.end(), 0U);
  std::ranges::sort(order, std::greater<>(),
                    [&](auto i) { return std::pair(clusters[i].size(), ~i); });
  std::vector<std::vector<std::uint32_t>> owners(shapes);
  std::vector<ShapeCluster> joined;
  std::vector<std::uint32_t> numbers(clusters.size());
  std::vector<std::size_t> votes(clusters.size());
  for (const std::uint32_t i : order) {
    auto best = static_cast<std::uint32_t>(joined.size());
    for (const std::uint32_t shape : clusters[i])
      for (const std::uint32_t owner : owners[shape])
        if (++votes[owner] > votes[best]) best = owner;
    if (2 * votes[best] < clusters[i].size()) best = static_cast<std::uint32_t>(joined.size());
    if (best == joined.size()) joined.emplace_back();
    numbers[i] = best;
    for (const std::uint32_t shape : clusters[i]) {
      std::vector<std::uint32_t>& of_shape = owners[shape];
      for (const std::uint32_t owner : of_shape) votes[owner] = 0;
      if (of_shape.size() < kOwnersMax && std::ranges::count(of_shape, best) == 0)
        of_shape.push_back(best);
      joined[best].push_back(shape);
    }
  }
  clusters = std::move(joined);
  return numbers;
}

}  // namespace

StreamNumbers pack_streams(std::span<const std::size_t> rows, std::span<const std::uint32_t> order,
                           std::size_t rows_min) {
  StreamNumbers streams(rows.size());
  std::uint8_t next = 0;
  for (const std::uint32_t i : order)
    if (rows[i] >= rows_min) streams[i] = next++;
  std::size_t shared_rows = 0;
  for (const std::uint32_t i : order) {
    if (rows[i] >= rows_min) continue;
    if (shared_rows >= rows_min) {
      ++next;
      shared_rows = 0;
    }
    streams[i] = next;
    shared_rows += rows[i];
  }
  return streams;
}

StreamMap::StreamMap(std::span<const KeyedShape> sample, std::size_t rows_min) {
  segment::summary::Numbering<std::uint64_t> keys;
  segment::summary::Numbering<std::uint64_t> shapes;
  std::vector<ShapeCluster> clusters;
  for (const KeyedShape& row : sample) {
    const std::uint32_t key = keys.of(row.key);
    if (key == clusters.size()) clusters.emplace_back();
    clusters[key].push_back(shapes.of(row.shape));
  }
  std::vector<std::uint32_t> cluster_of(clusters.size());
  std::iota(cluster_of.begin(), cluster_of.end(), 0U);
  // Hosts with a few rows each first form several clusters for each program.
  constexpr int kRoundsMax = 4;
  for (int round = 0; round < kRoundsMax; ++round) {
    const std::vector<std::uint32_t> numbers = join_similar(clusters, shapes.keys().size());
    for (std::uint32_t& cluster : cluster_of) cluster = numbers[cluster];
    if (clusters.size() == numbers.size()) break;
  }
  // A few very wide events would give all their columns to any stream that they share.
  std::vector<std::size_t> rows(clusters.size());
  std::size_t bytes = 1;
  for (const KeyedShape& row : sample) {
    rows[cluster_of[keys.of(row.key)]] += row.bytes;
    bytes += row.bytes;
  }
  for (std::size_t i = 0; i < rows.size(); ++i)
    rows[i] = std::max(clusters[i].size(), rows[i] * sample.size() / bytes);
  std::vector<std::uint32_t> order(clusters.size());
  std::iota(order.begin(), order.end(), 0U);
  const StreamNumbers streams = pack_streams(rows, order, rows_min);
  for (std::size_t key = 0; key < cluster_of.size(); ++key)
    keys_.emplace(keys.keys()[key], streams[cluster_of[key]]);
  for (std::size_t i = 0; i < clusters.size(); ++i)
    for (const std::uint32_t shape : clusters[i])
      shapes_.try_emplace(shapes.keys()[shape], streams[i]);
  const bool has_shared = std::ranges::min(rows) < rows_min;
  rest_ = static_cast<std::uint8_t>(std::ranges::max(streams) + (has_shared ? 0 : 1));
}

std::optional<std::uint8_t> StreamMap::of_key(std::uint64_t key) const {
  const auto found = keys_.find(key);
  return found == keys_.end() ? std::nullopt : std::optional(found->second);
}

std::uint8_t StreamMap::of_shape(std::uint64_t shape) const {
  const auto found = shapes_.find(shape);
  return found == shapes_.end() ? rest_ : found->second;
}

}  // namespace lynxdb::storage
