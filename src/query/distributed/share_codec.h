// What nodes say to each other about a part of a query: the request, and the frames of its answer.
// Versioned and checksummed; docs/formats/query-share.md gives the bytes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/state.h"
#include "data/event/read_stats.h"
#include "platform/base/result.h"
#include "query/execution/cache_use.h"
#include "query/execution/scan_request.h"
#include "query/groups/remote_groups.h"
#include "storage/store/read_view.h"

namespace lynxdb::distributed {

// Which rows, and what becomes of them: with a shard_text groups, else the rows that pass the
// filters, newest first, with the columns that say where they stand.
struct ShareRequest {
  std::int64_t now_ns = 0;
  // `filters` do not travel: filter_text does.
  query::ScanRequest scan;
  std::vector<std::string> indexes;  // Selected; sorted.
  storage::RetentionBorder border{};
  std::vector<metadata::SegmentPtr> segments;
  std::uint64_t memory_bytes = 0;                 // That the query may use on one node.
  query::CacheUse cache = query::CacheUse::kOff;  // Not sent with a window.
  // The query has left the light lane. Not sent with a window.
  bool is_heavy = false;
};

// Of a share that ran to its end.
struct ShareReport {
  std::uint64_t rows_read = 0;
  std::uint64_t bytes_read = 0;
  std::uint64_t segments_skipped[event::kSkips] = {};
  std::uint64_t row_groups_skipped[event::kSkips] = {};
  std::vector<std::string> hints;
  // As in event::ScanCounters.
  std::uint64_t fetch_requests = 0;
  std::uint64_t fetch_bytes = 0;
  std::uint64_t fetch_cache_hits = 0;
  std::uint64_t fetch_wait_us = 0;
  std::uint64_t segments_cached = 0;
  std::uint64_t segments_summarized = 0;
  std::uint64_t row_groups_skipped_by_keys = 0;
  std::vector<query::StepRows> steps{};  // Of a share that makes groups, from feature level 11 on.
};

// Calls `visit` with each count of a ShareReport and the same one of an event::ScanCounters.
void for_each_count(auto& report, auto& counters, const auto& visit) {
  visit(report.rows_read, counters.rows_read);
  visit(report.bytes_read, counters.bytes_read);
  visit(report.fetch_requests, counters.fetch_requests);
  visit(report.fetch_bytes, counters.fetch_bytes);
  visit(report.fetch_cache_hits, counters.fetch_cache_hits);
  visit(report.fetch_wait_us, counters.fetch_wait_us);
  visit(report.segments_cached, counters.segments_cached);
  visit(report.segments_summarized, counters.segments_summarized);
  visit(report.row_groups_skipped_by_keys, counters.row_groups_skipped_by_keys);
  for (std::size_t i = 0; i < event::kSkips; ++i) {
    visit(report.segments_skipped[i], counters.segments_skipped[i]);
    visit(report.row_groups_skipped[i], counters.row_groups_skipped[i]);
  }
}

enum class FrameKind : std::uint8_t { kRows = 1, kGroups = 2, kEnd = 3 };

struct Frame {
  FrameKind kind = FrameKind::kEnd;
  std::string_view payload;  // Of the bytes that were read.
};

std::string encode(const ShareRequest& request);
// Takes any bytes. Errors: kCorruption.
Result<ShareRequest> decode_share_request(std::string_view bytes);

std::string encode_frame(FrameKind kind, std::string_view payload);
// Takes any bytes. Errors: kCorruption.
Result<Frame> decode_frame(std::string_view bytes);

std::string encode(const ShareReport& report);
Result<ShareReport> decode_share_report(std::string_view bytes);

}  // namespace lynxdb::distributed
