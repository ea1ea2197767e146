// Predicts what a scan would read, from the heads and key indexes of a few of its segments.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "consensus/metadata/segments.h"
#include "platform/base/result.h"
#include "query/execution/scan_request.h"

namespace lynxdb::scan {

class SegmentOpener;

enum class ReadMethod : std::uint8_t {
  kNone,     // No segment is in the range.
  kSummary,  // Summaries answer it.
  kIndex,    // The key index rules out at least half of the events.
  kColumns,  // Some columns of most events.
  kFull,
};

struct ReadEstimate {
  static constexpr std::size_t kSampleSegments = 12;

  // Exact. A segment counts in full even if only a part of it is in the time range.
  std::uint64_t segments = 0;
  std::uint64_t events = 0;
  std::uint64_t stored_bytes = 0;
  std::uint64_t sampled_segments = 0;
  // Extrapolated from the sample.
  ReadMethod method = ReadMethod::kNone;  // That of most stored bytes.
  std::uint64_t read_bytes = 0;           // With empty caches. A filtered scan counts to its end.
  std::uint64_t older_segments = 0;       // Of a format without key index and summary.
  bool has_common_keys = false;           // A key index was asked, and ruled out little.
  // Time buckets of this length would let more summaries answer. 0: they would not.
  std::int32_t summary_minutes = 0;
};

// Reads no events, and makes a few small requests for each sampled segment, in parallel. It reveals
// what the segments hold, whatever the caller's roles. Errors: those of SegmentOpener::head().
Result<ReadEstimate> estimate_reads(SegmentOpener& opener,
                                    std::vector<metadata::SegmentPtr> segments,
                                    const query::ScanRequest& request, std::int64_t now_ns,
                                    const std::function<bool()>& must_stop);

}  // namespace lynxdb::scan
