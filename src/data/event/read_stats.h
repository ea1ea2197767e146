// What reading stored events for one query came to, on one node and on several: for answers' meta
// and --analyze.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>

namespace lynxdb::event {

// Why something was not read.
enum class Skip : std::uint8_t {
  kTime,   // No event in the time range.
  kIndex,  // Another index.
  kText,   // The segment's key index, or an index of the row group, rules it out.
  kStats,  // Bounds or constants of a column.
};
inline constexpr std::size_t kSkips = 4;

// Thread-safe; outlives the sources that count into it.
struct ScanCounters {
  using Count = std::atomic<std::uint64_t>;

  Count segments_total{0};
  Count segments_skipped[kSkips] = {};
  Count segments_cached{0};      // Their groups came from the result cache.
  Count segments_summarized{0};  // Answered from their summaries.
  Count row_groups_total{0};     // Of segments that were opened.
  Count row_groups_skipped[kSkips] = {};
  Count row_groups_skipped_by_keys{0};  // Those of kText that the key index ruled out.
  Count tail_batches_total{0};
  Count tail_batches_skipped[kSkips] = {};
  Count rows_read{0};   // That filters looked at.
  Count bytes_read{0};  // Of the column chunks that rows were taken from.
  // Of segments in S3.
  Count fetch_requests{0};
  Count fetch_bytes{0};
  Count fetch_cache_hits{0};  // Blocks that a scan read and did not have to fetch, each once.
  Count fetch_wait_us{0};     // In which a worker of a scan waited for the store.
  Count fetch_reader{0};      // Names the query to the range cache. Its first scan sets it.
  // Pieces of work of this node's scans: how far they are.
  Count slices_total{0};
  Count slices_done{0};

  // A segment counts as one of all before it is skipped.
  std::uint64_t segments_scanned() const {
    std::uint64_t skipped = segments_cached + segments_summarized;
    for (const Count& count : segments_skipped) skipped += count;
    return segments_total - skipped;
  }
};

// What one node of a cluster did for a query.
struct NodeWork {
  std::uint64_t shares = 0;
  std::uint64_t segments = 0;   // That it was to read.
  std::uint64_t tail_rows = 0;  // Events in its memory, in no segment yet.
  // Of other nodes: what they read, what came here, and shares that others had to do instead.
  std::uint64_t rows_read = 0;
  std::uint64_t rows_received = 0;
  std::uint64_t bytes_received = 0;
  std::uint64_t failures = 0;
};

// The newest events of a partition that are not in the answer: nobody could be reached who has
// them. Or the events of damaged segments.
struct MissingEvents {
  std::uint32_t partition = 0;
  std::string why;
  bool is_of_segments = false;  // Then `partition` means nothing.
};

}  // namespace lynxdb::event
