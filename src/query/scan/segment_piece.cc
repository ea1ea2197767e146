#include "query/scan/segment_piece.h"

#include <fmt/format.h>

namespace lynxdb::scan {

std::string SegmentPiece::cache_key() const {
  std::string key = fmt::format("{:08x}{}", segment->crc32c, segment->object_key);
  return is_whole() ? key : fmt::format("[{},{}){}", from_ns, to_ns, key);
}

std::optional<SegmentCut> cut_for_cache(const SegmentPiece& wanted) {
  constexpr std::int64_t kGridCells = 64;
  const metadata::SegmentEntry& segment = *wanted.segment;
  const bool cuts_start = wanted.from_ns > segment.time_min_ns;
  const bool cuts_end = wanted.to_ns != INT64_MAX && wanted.to_ns <= segment.time_max_ns;
  SegmentCut cut{.inner = {wanted.segment}, .edges = {}};
  if (!cuts_start && !cuts_end) return cut;
  if (segment.rows < kGridCells) return std::nullopt;

  const __int128 start = segment.time_min_ns;
  const __int128 cell = (segment.time_max_ns - start) / kGridCells + 1;
  const __int128 from =
      cuts_start ? start + (wanted.from_ns - start + cell - 1) / cell * cell : start;
  const __int128 to = cuts_end ? start + (wanted.to_ns - start) / cell * cell : segment.time_max_ns;
  if (from >= to) return std::nullopt;
  if (cuts_start) cut.inner.from_ns = static_cast<std::int64_t>(from);
  if (cuts_end) cut.inner.to_ns = static_cast<std::int64_t>(to);
  if (cuts_start && wanted.from_ns < from)
    cut.edges.push_back({wanted.segment, wanted.from_ns, cut.inner.from_ns});
  if (cuts_end && to < wanted.to_ns)
    cut.edges.push_back({wanted.segment, cut.inner.to_ns, wanted.to_ns});
  return cut;
}

}  // namespace lynxdb::scan
