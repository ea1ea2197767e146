// Which segments to merge: many small ones make queries slow, and merging everything again and
// again makes writing slow. Segments of one index and time bucket rise from L0 (flushed) over L1 to
// L2 (about l2_target_bytes), so an event is rewritten about twice.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "consensus/metadata/state.h"
#include "storage/store/options.h"

namespace lynxdb::storage {

struct CompactionJob {
  std::vector<metadata::SegmentPtr> inputs;  // Oldest events' offsets first.
  std::uint32_t level = 0;                   // Of the merged segment.
  std::string bucket;
  bool is_queued = false;  // Due, but it must wait for an earlier job of its bucket and level.
};

enum class MergeOrder : std::uint8_t {
  // One job of each bucket and level at a time, as wide as possible. The ids of merged segments
  // then follow their events, which is the only order that segments without an arrival have.
  kSerial,
  // Jobs may commit in any order. They are cut so that they stay the same while segments arrive and
  // other jobs commit, which lets nodes plan independently.
  kConcurrent,
};

// Plans jobs that share no segment. Only neighbours in the order of arrival are merged, so that
// events of equal times keep their order. `now_ns`: a bucket that is over is merged once more, even
// when its levels are below their thresholds.
//
// It skips the time buckets that had nothing left to merge and have not changed since. For one
// thread, and one set of options.
class CompactionPlanner {
 public:
  std::vector<CompactionJob> plan(const metadata::State& state, const CompactionOptions& options,
                                  TimeBucket bucket, std::int64_t now_ns,
                                  const retention::Rules& limits = {},
                                  MergeOrder order = MergeOrder::kSerial);

 private:
  metadata::Segments seen_;
  std::set<std::pair<std::string, std::int64_t>> unsettled_;  // Index and time bucket.
};

}  // namespace lynxdb::storage
