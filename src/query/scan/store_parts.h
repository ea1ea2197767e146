// What a read view can be cut into: stretches of its logs, and segments.
#pragma once

#include <string>
#include <vector>

#include "data/event/read_stats.h"
#include "query/execution/scan_request.h"
#include "storage/store/read_view.h"

namespace lynxdb::scan {

// Behind the last event of each partition.
query::LogPosition log_end(const storage::ReadView& view);

// Whether the segment may have events of the request's window, if that has one.
bool is_in_window(const storage::ReadView& view, const storage::SegmentEntry& segment,
                  const query::ScanRequest& request);

// A superset of wanted_segments(), by id, found without visiting all segments. No `indexes`: all.
std::vector<metadata::SegmentPtr> candidate_segments(const storage::ReadView& view,
                                                     const std::vector<std::string>& indexes,
                                                     const query::ScanRequest& request);

// Those that may hold events for the request, by what the metadata says. `indexes` are sorted.
std::vector<metadata::SegmentPtr> wanted_segments(const storage::ReadView& view,
                                                  const std::vector<std::string>& indexes,
                                                  const query::ScanRequest& request);
// Counts as skipped all but the `visited` segments, which lie in `indexes` (sorted; empty: all).
void count_unvisited_segments(const storage::ReadView& view,
                              const std::vector<std::string>& indexes, std::size_t visited,
                              event::ScanCounters& counters);

std::vector<query::SegmentSize> sizes_of(const std::vector<metadata::SegmentPtr>& segments);

}  // namespace lynxdb::scan
