// The part of a segment whose groups a scan can take from the result cache.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "consensus/metadata/segments.h"

namespace lynxdb::scan {

// The events of a segment with from <= _time < to.
struct SegmentPiece {
  metadata::SegmentPtr segment;
  std::int64_t from_ns = INT64_MIN;
  std::int64_t to_ns = INT64_MAX;

  bool is_whole() const { return from_ns == INT64_MIN && to_ns == INT64_MAX; }
  std::string cache_key() const;
};

struct SegmentCut {
  SegmentPiece inner;
  std::vector<SegmentPiece> edges;  // The rest of what was wanted, which is always scanned.
};

// Compaction can put a whole day into one segment, so much of a range may lie in a segment that it
// cuts. The inner piece ends on a grid of the segment's own, and so stays the same for a while as
// the range moves. Nullopt if no piece is worth caching.
std::optional<SegmentCut> cut_for_cache(const SegmentPiece& wanted);

}  // namespace lynxdb::scan
