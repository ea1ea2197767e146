// The times at which Loki streams have entries. Copies of an entry have the same stream and time,
// so they can only be where such ranges overlap (docs/decisions/045-logql.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace lynxdb::event {

struct StreamRange {
  std::int64_t first_ns = 0;  // Both ends are included.
  std::int64_t last_ns = 0;
  std::uint32_t stream = 0;  // A hash of its labels; 0 where streams are not told apart.

  friend bool operator==(const StreamRange&, const StreamRange&) = default;
};
using StreamTimes = std::vector<StreamRange>;

// Sorts by stream and time, and joins a stream's ranges that overlap or are at most `gap_ns` apart.
// The gap grows until at most `count_max` ranges are left, or one for each stream.
void join_ranges(StreamTimes& times, std::uint64_t gap_ns = 0, std::size_t count_max = SIZE_MAX);

// Appends the times that a stream has in both lists, with 0 as their stream. Both are joined.
void add_overlaps(std::span<const StreamRange> a, std::span<const StreamRange> b, StreamTimes& out);

}  // namespace lynxdb::event
