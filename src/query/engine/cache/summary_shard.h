// Tells whether the shard part of a query gives the same groups for the weighted rows of a
// segment's summary (data/event/row_weights.h) as for its events, and what those rows must have.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "query/engine/cache/cacheable_shard.h"

namespace lynxdb::query {

struct SummaryShard {
  CacheableShard shard;
  // Stored fields other than `_time`, and the requests of data/event/label_fields.h.
  std::set<std::string> fields{};
  // Those of them that are read only to derive a level.
  std::set<std::string> only_for_level{};
  // Times that share a bucket in each of these cannot be told apart.
  std::vector<BucketEnd> grids{};
  // As in WeightedSampling (logql/samples.h).
  std::vector<std::string> parsed{};
  std::function<bool(const event::EventBatch&)> answers{};
  bool reads_line_bytes = false;
  bool finds_replays = false;
};

// Sets the request's time_grids, if `commands` read times only for their buckets. They follow the
// filters that the scan applies, and end with an aggregation.
void request_rounded_times(std::span<const spl2::Command> commands, ScanRequest& scan);

// A quick test, before planning. False if its scans are not worth describing for summaries.
bool may_use_summaries(const spl2::Query& query);

// Nullopt if no summary can answer it, or base::Shortcut::kSummaries is off.
// `event_times`: some times at which the scan is sure to find an event. They tell how long the
// buckets of an unfiltered timechart without a span will be at least.
std::optional<SummaryShard> summary_shard(const ScanRequest& scan, std::int64_t now_ns,
                                          std::set<std::int64_t> event_times);

}  // namespace lynxdb::query
