// An aggregation that reads in rounds, newest segments first, so that it has something to show
// after each. A round's groups are merged into those before it, as are those of another node.
// Rounds take whole segments, which summaries and the result cache can answer.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "query/execution/execution.h"
#include "query/execution/operator.h"
#include "query/execution/scan_request.h"

namespace lynxdb::query {

struct Rounds {
  ScanRequest request;  // With any_order.
  std::vector<SegmentSize> segments;
  std::function<Result<SourcePtr>(const ScanRequest&)> open;
  // The same query over `so_far` gives the answer for the rounds that are done. None when there
  // are too many groups to keep them twice. It is valid during the call.
  using OpenSoFar = std::function<SourcePtr(Execution&)>;
  // `rows_next`: those of the round that begins now.
  std::function<void(std::uint64_t rows_done, std::uint64_t rows_next, const OpenSoFar& so_far)>
      after_round;
  bool spreads = false;  // Several nodes share the segments of each round.
};

// A source without rows, whose remote_groups() do all the work.
SourcePtr read_in_rounds(Rounds rounds, Execution& execution);

// Other queries cannot merge what they have read. They show previews: the answer for the events
// since a time, each about four times as many as before, and a sixteenth of all at most. This gives
// that time; for the first preview, `last_start_ns` is the request's end. Nullopt: no more.
std::optional<std::int64_t> next_preview(const ScanRequest& request,
                                         std::span<const SegmentSize> segments,
                                         std::int64_t last_start_ns);

}  // namespace lynxdb::query
