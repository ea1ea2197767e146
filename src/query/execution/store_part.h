// Parts of the stored events that no query can name: for those who read a store piece by piece.
#pragma once

#include <cstdint>
#include <vector>

namespace lynxdb::query {

// An offset for each partition.
using LogPosition = std::vector<std::uint64_t>;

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
