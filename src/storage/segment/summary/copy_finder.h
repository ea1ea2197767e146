// Finds out, while a segment is written, where it has several copies of an entry that came through
// Loki's push API (docs/decisions/045-logql.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "data/event/event_batch.h"
#include "data/event/stream_times.h"
#include "platform/base/result.h"
#include "storage/segment/summary/numbering.h"

namespace lynxdb::segment {
class SegmentReader;
}  // namespace lynxdb::segment

namespace lynxdb::segment::summary {

// Each list is joined, and may cover more times than it has to.
struct CopyTimes {
  event::StreamTimes marked{};     // Of the copies that the summary counts apart.
  event::StreamTimes unchecked{};  // Any other copies within the segment are here.
  event::StreamTimes streams{};    // Of the pushed entries, at least outside `unchecked`.
};

// Takes a segment's row groups in order. Holds 24 bytes for each pushed entry of a stripe, and at
// most 32 MB.
class CopyFinder {
 public:
  void begin_stripe();
  // Returns the rows to mark: those that differ from an earlier row of `batch` only in their id.
  // No role or filter can tell them from that row, and an erasure rewrites both together.
  std::vector<std::uint32_t> add(const event::EventBatch& batch);
  // Decodes only times and stream labels. `input` is what the reader's segment has recorded.
  // Errors: the reader's.
  Result<> copy(const SegmentReader& reader, std::size_t row_group, const CopyTimes& input);
  CopyTimes finish();

 private:
  // Within a part, entries are compared. Between parts, only the times of their streams are.
  void continue_part(const SegmentReader* origin);
  void end_part();
  void note_streams(std::span<const std::int64_t> times, std::span<const std::uint64_t> streams);

  CopyTimes found_;
  const SegmentReader* origin_ = nullptr;  // Of the part's row groups, if they are copied.
  event::StreamTimes part_;
  Numbering<std::uint64_t> entries_;  // Their hashes.
  std::int64_t oldest_ns_ = INT64_MAX;
  std::vector<std::uint64_t> oldest_;  // The entries at that time, which the next stripe may have.
};

}  // namespace lynxdb::segment::summary
