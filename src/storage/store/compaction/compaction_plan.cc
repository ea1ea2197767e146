#include "storage/store/compaction/compaction_plan.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <span>
#include <utility>

#include "consensus/metadata/arrival.h"
#include "platform/base/rare_path.h"
#include "storage/store/time_bucket.h"

namespace lynxdb::storage {
namespace {

// What one merge may hold open.
constexpr std::size_t kInputsMax = 16;
// Late events are still likely in the bucket before the current one.
constexpr std::int64_t kBucketsUntilCold = 2;
// A concurrent job ends at its threshold only once it has this fraction of l2_target_bytes, so that
// tiny segments are merged many at a time.
constexpr std::uint64_t kSmallJobDivisor = 128;

using GroupKey = std::pair<std::string, std::int64_t>;
using SegmentSpan = std::span<const metadata::SegmentPtr>;

// The segments of one index and time bucket, in the order of their events.
struct Group {
  std::vector<metadata::SegmentPtr> segments;
  MergeOrder order = MergeOrder::kSerial;
};

// 0.9.0 recorded no arrival, but merged serially, so that levels and ids give the order.
bool lacks_arrival(const metadata::SegmentEntry& segment) {
  return segment.level > 0 && !metadata::arrival_in_key(segment);
}

Group group_of(const metadata::State& state, const GroupKey& key, TimeBucket bucket,
               MergeOrder order) {
  Group group{.segments = {}, .order = order};
  const auto index = state.segments.indexes().find(key.first);
  if (index == state.segments.indexes().end()) return group;
  const auto& by_end = index->second.by_end;
  for (auto at = by_end.lower_bound({bucket_begin_ns(key.second, bucket), metadata::SegmentId(0)});
       at != by_end.end() && bucket_of(at->first.first, bucket) == key.second; ++at)
    group.segments.push_back(at->second);
  const bool is_by_level = std::ranges::any_of(group.segments, [](const auto& segment) {
    return segment->level == 1 && lacks_arrival(*segment);
  });
  if (is_by_level) group.order = MergeOrder::kSerial;
  std::ranges::sort(group.segments, {}, [&](const metadata::SegmentPtr& segment) {
    const std::uint64_t place = is_by_level ? metadata::kSegmentLevels - segment->level
                                : lacks_arrival(*segment) ? 0
                                                          : metadata::arrival_of(*segment).value();
    return std::pair(place, segment->id);
  });
  return group;
}

std::uint64_t bytes_of(SegmentSpan segments) {
  std::uint64_t bytes = 0;
  for (const auto& segment : segments) bytes += segment->size_bytes;
  return bytes;
}

// Plans one group. Positions are indexes into its segments.
class Planner {
 public:
  // `is_cold`: no more segments are expected.
  Planner(const CompactionOptions& options, const Group& group, bool is_cold)
      : options_(options), segments_(group.segments), order_(group.order), is_cold_(is_cold) {}

  std::vector<CompactionJob> plan() && {
    for (std::size_t begin = 0; begin < segments_.size();) {
      std::size_t end = begin;
      while (end < segments_.size() && segments_[end]->level < 2) ++end;
      plan_below_l2(begin, end);
      begin = end + 1;
    }
    return std::move(jobs_);
  }

 private:
  SegmentSpan range(std::size_t begin, std::size_t end) const {
    return segments_.subspan(begin, end - begin);
  }
  bool can_grow(std::size_t end) const { return end == segments_.size() && !is_cold_; }

  // L0 segments that are too few for a job and will get no more neighbours count as L1.
  void plan_below_l2(std::size_t begin, std::size_t end) {
    std::size_t l1_begin = begin;
    for (std::size_t at = begin; at < end;) {
      std::size_t l0_end = at;
      while (l0_end < end && segments_[l0_end]->level == 0) ++l0_end;
      if (at < l0_end && l0_end < segments_.size())
        base::reached<"compaction: later segments were merged first">();
      const std::size_t rest = plan_jobs(at, l0_end, 1);
      if (rest > at) {
        plan_jobs(l1_begin, at, 2);
        l1_begin = rest;
      }
      // Where levels give the order, the rest must not reach L2 before the jobs in front of it.
      const bool must_follow =
          order_ == MergeOrder::kSerial && rest > at && l0_end == segments_.size();
      if (can_grow(l0_end) || must_follow) end = rest;
      at = l0_end + 1;
    }
    const bool is_final = l1_begin == begin && (is_cold_ || is_before_l2(end));
    if (plan_jobs(l1_begin, end, 2) == begin && is_final) plan_leftovers(begin, end);
  }

  bool is_before_l2(std::size_t end) const {
    return end < segments_.size() && segments_[end]->level == 2;
  }

  // Cuts jobs from the front while the level's threshold is reached. Returns where the rest begins.
  std::size_t plan_jobs(std::size_t begin, std::size_t end, std::uint32_t level) {
    const std::size_t threshold =
        std::max<std::size_t>(level == 1 ? options_.l0_threshold : options_.l1_threshold, 2);
    while (end - begin >= threshold) {
      const std::size_t enough = order_ == MergeOrder::kConcurrent ? threshold : kInputsMax;
      const std::size_t count = oldest(range(begin, end), enough).size();
      const bool extends_l2 =
          level == 2 && follows_small_l2(begin) &&
          (segments_[begin]->level == 1 || is_worth_extending(begin, begin + count));
      add(range(extends_l2 ? begin - 1 : begin, begin + count), level);
      begin += count;
    }
    return begin;
  }

  // What is left on all levels becomes one L2 segment.
  void plan_leftovers(std::size_t begin, std::size_t end) {
    if (begin < end && follows_small_l2(begin) && is_worth_extending(begin, end)) --begin;
    if (end - begin >= 2) add(range(begin, end), 2);
  }

  bool follows_small_l2(std::size_t at) const {
    return at > 0 && segments_[at - 1]->level == 2 &&
           segments_[at - 1]->size_bytes <= options_.l2_target_bytes / 2;
  }

  // A few late events are not worth writing all of the segment before them again.
  bool is_worth_extending(std::size_t begin, std::size_t end) const {
    return 8 * bytes_of(range(begin, end)) >= segments_[begin - 1]->size_bytes;
  }

  // The first segments that make about l2_target_bytes, but at least two. `enough` of them do
  // unless they are small.
  SegmentSpan oldest(SegmentSpan segments, std::size_t enough) const {
    std::size_t count = 0;
    for (std::uint64_t bytes = 0; count < std::min(segments.size(), kInputsMax); ++count) {
      if (count >= enough && bytes >= options_.l2_target_bytes / kSmallJobDivisor) break;
      bytes += segments[count]->size_bytes;
      if (count >= 2 && bytes > options_.l2_target_bytes) break;
    }
    return segments.first(count);
  }

  void add(SegmentSpan candidates, std::uint32_t level) {
    const SegmentSpan inputs = oldest(candidates, kInputsMax);
    const bool is_later = std::exchange(has_job_[level], true);
    jobs_.push_back({.inputs = {inputs.begin(), inputs.end()},
                     .level = level,
                     .bucket = {},
                     .is_queued = is_later && order_ == MergeOrder::kSerial});
  }

  const CompactionOptions& options_;
  const SegmentSpan segments_;
  const MergeOrder order_;
  const bool is_cold_;
  std::vector<CompactionJob> jobs_;
  std::array<bool, metadata::kSegmentLevels> has_job_{};
};

}  // namespace

std::vector<CompactionJob> CompactionPlanner::plan(const metadata::State& state,
                                                   const CompactionOptions& options,
                                                   TimeBucket bucket, std::int64_t now_ns,
                                                   const retention::Rules& limits,
                                                   MergeOrder order) {
  state.segments.changes_since(seen_, [&](const auto* before, const auto* after) {
    const metadata::SegmentEntry& segment = after != nullptr ? **after : **before;
    unsettled_.emplace(segment.index, bucket_of(segment.time_max_ns, bucket));
  });
  seen_ = state.segments;
  std::vector<CompactionJob> jobs;
  for (auto key = unsettled_.begin(); key != unsettled_.end();) {
    // A size limit deletes whole segments, so each should be a small part of it.
    CompactionOptions own = options;
    for (const std::uint64_t bytes : {limits.bytes_of(key->first), limits.total_bytes})
      if (bytes > 0) own.l2_target_bytes = std::min(own.l2_target_bytes, bytes / 10);
    const bool is_cold = key->second + kBucketsUntilCold <= bucket_of(now_ns, bucket);
    const Group group = group_of(state, *key, bucket, order);
    const std::size_t before = jobs.size();
    for (CompactionJob& job : Planner(own, group, is_cold).plan()) {
      job.bucket = bucket_name(key->second, bucket);
      jobs.push_back(std::move(job));
    }
    key = is_cold && jobs.size() == before ? unsettled_.erase(key) : std::next(key);
  }
  return jobs;
}

}  // namespace lynxdb::storage
