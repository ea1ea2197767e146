// Parts of the stored events that no query can name: for those who read a store piece by piece.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

namespace lynxdb::query {

// An offset for each partition.
using LogPosition = std::vector<std::uint64_t>;

inline std::uint64_t events_between(const LogPosition& from, const LogPosition& to) {
  std::uint64_t events = 0;
  for (std::size_t i = 0; i < std::min(from.size(), to.size()); ++i)
    events += to[i] - std::min(from[i], to[i]);
  return events;
}

// The events with from <= offset < to; both have the same size.
struct LogWindow {
  LogPosition from;
  LogPosition to;

  bool overlaps(std::uint64_t partition, std::uint64_t begin, std::uint64_t end) const {
    return partition < to.size() && from[partition] < to[partition] && begin < to[partition] &&
           from[partition] < end;
  }
  bool has(std::uint64_t partition, std::uint64_t offset) const {
    return overlaps(partition, offset, offset + 1);
  }
};

struct SegmentSize {
  std::uint64_t id = 0;
  std::uint64_t rows = 0;
  std::int64_t time_min_ns = 0;
  std::int64_t time_max_ns = 0;
};

}  // namespace lynxdb::query
