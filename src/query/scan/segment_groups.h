// The groups of segments for one scan: read from the result cache, or computed and stored.
#pragma once

#include <functional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "data/event/read_stats.h"
#include "platform/base/mutex.h"
#include "query/engine/cache/result_cache.h"
#include "query/execution/cache_use.h"
#include "query/execution/scan_request.h"
#include "query/groups/aggregation.h"
#include "query/scan/key_pruning.h"
#include "query/scan/segment_opener.h"
#include "query/scan/segment_piece.h"

namespace lynxdb::scan {

// Adds the work of reading the edge of a time range, without counting its segments a second time.
void add_edge_work(const event::ScanCounters& edge, event::ScanCounters& all);

// A source over the events of `segments` with from <= _time < to, whatever the retention.
Result<query::SourcePtr> open_segments(const std::vector<metadata::SegmentPtr>& segments,
                                       std::int64_t from_ns, std::int64_t to_ns,
                                       SegmentOpener& opener, query::ScanRequest request,
                                       query::Execution& execution, event::ScanCounters& counters);

// Belongs to the thread that pulls the query.
class SegmentGroups {
 public:
  struct Parts {
    SegmentOpener& opener;
    query::Execution& execution;
    event::ScanCounters& counters;
    std::string shard_text;  // Of query::cacheable_shard().
    base::FeatureLevel level;
    KeyPruner keys{};  // Of the scan's filters.
  };

  explicit SegmentGroups(Parts parts);

  // Takes on the segments that are cached or worth caching, and returns the others.
  std::vector<metadata::SegmentPtr> take(const std::vector<SegmentCut>& cuts, query::CacheUse use);

  // Adds the groups of those that it took on.
  Result<> collect(query::PartialAggregation& merged);

  // After collect(): see Source::known_fields().
  std::vector<std::string> known_fields() const;

 private:
  using Pieces = std::span<const SegmentPiece>;
  struct Filling;

  Result<> fill(query::PartialAggregation& merged);
  // Asks all key indexes at once, and drops the misses in which nothing can match. Returns the
  // stored bytes that are left to scan in each of the others.
  Result<std::vector<std::uint64_t>> prune_misses();
  // Calls `work` with each number below `count` and the threads that it may use, until one fails.
  Result<> in_parallel(std::size_t count,
                       const std::function<Result<>(std::size_t, std::size_t)>& work) const;
  Result<> scan_unfilled(Filling& filling);
  // Computes the groups of one piece, or of several whole segments together, and merges them.
  Result<query::SegmentResult> compute(Pieces pieces, std::size_t threads, Filling& filling,
                                       event::ScanCounters& counters);
  void note(const query::SegmentResult& result) EXCLUDES(mutex_);

  const Parts parts_;
  const std::string query_key_;
  std::vector<query::SegmentResultPtr> hits_;
  std::vector<SegmentPiece> misses_;  // Of the smallest segments first.
  std::vector<SegmentPiece> edges_;
  std::vector<metadata::SegmentPtr> sample_;  // For known_fields().
  mutable base::Mutex mutex_;
  std::set<std::string> fields_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::scan
