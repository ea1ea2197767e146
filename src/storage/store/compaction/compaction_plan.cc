#include "storage/store/compaction/compaction_plan.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "storage/store/time_bucket.h"

namespace lynxdb::storage {
namespace {

// What one merge may hold open: it keeps a row group of each segment that overlaps in time.
constexpr std::size_t kInputsMax = 16;
// Late events are still likely in the bucket before the current one.
constexpr std::int64_t kBucketsUntilCold = 2;

// The segments of one index and time bucket.
struct Group {
  std::array<std::vector<metadata::SegmentPtr>, metadata::kSegmentLevels> levels;
};

using GroupKey = std::pair<std::string, std::int64_t>;

Group group_of(const metadata::Segments& segments, const GroupKey& key, TimeBucket bucket) {
  Group group;
  const auto index = segments.indexes().find(key.first);
  if (index == segments.indexes().end()) return group;
  const auto& by_end = index->second.by_end;
  for (auto at = by_end.lower_bound({bucket_begin_ns(key.second, bucket), metadata::SegmentId(0)});
       at != by_end.end() && bucket_of(at->first.first, bucket) == key.second; ++at)
    group.levels[at->second->level].push_back(at->second);
  // In the order in which they were committed, which within a level is that of their events.
  for (auto& level : group.levels) metadata::sort_by_id(level);
  return group;
}

// The oldest segments that together make about `bytes_max`; at least two, if there are two.
std::vector<metadata::SegmentPtr> oldest(const std::vector<metadata::SegmentPtr>& segments,
                                         std::uint64_t bytes_max) {
  std::vector<metadata::SegmentPtr> chosen;
  std::uint64_t bytes = 0;
  for (const auto& segment : segments) {
    const bool enough = chosen.size() >= 2 && bytes + segment->size_bytes > bytes_max;
    if (enough || chosen.size() == kInputsMax) break;
    bytes += segment->size_bytes;
    chosen.push_back(segment);
  }
  return chosen;
}

std::uint64_t bytes_of(const std::vector<metadata::SegmentPtr>& segments) {
  std::uint64_t bytes = 0;
  for (const auto& segment : segments) bytes += segment->size_bytes;
  return bytes;
}

class Planner {
 public:
  Planner(const CompactionOptions& options, TimeBucket bucket, std::int64_t now_ns)
      : options_(options), bucket_(bucket), current_(bucket_of(now_ns, bucket)) {}

  std::optional<CompactionJob> plan(const Group& group, std::int64_t number) const {
    const auto& [l0, l1, l2] = group.levels;
    std::optional<CompactionJob> job;
    if (l0.size() >= std::max<std::size_t>(options_.l0_threshold, 2)) {
      job = CompactionJob{oldest(l0, options_.l2_target_bytes), 1, ""};
    } else if (l1.size() >= std::max<std::size_t>(options_.l1_threshold, 2)) {
      job = CompactionJob{oldest(with_last_small(l2, l1), options_.l2_target_bytes), 2, ""};
    } else if (number + kBucketsUntilCold <= current_) {
      job = plan_cold(group);
    }
    if (job) job->bucket = bucket_name(number, bucket_);
    return job;
  }

 private:
  // `upper`, and before it the last segment of `lower` if that can still grow.
  std::vector<metadata::SegmentPtr> with_last_small(
      const std::vector<metadata::SegmentPtr>& lower,
      const std::vector<metadata::SegmentPtr>& upper) const {
    std::vector<metadata::SegmentPtr> segments;
    if (!lower.empty() && lower.back()->size_bytes <= options_.l2_target_bytes / 2) {
      segments.push_back(lower.back());
    }
    segments.insert(segments.end(), upper.begin(), upper.end());
    return segments;
  }

  // Nothing more will come: what is left on all levels becomes one L2 segment, if it is small
  // enough to be worth it.
  std::optional<CompactionJob> plan_cold(const Group& group) const {
    const auto& [l0, l1, l2] = group.levels;
    if (l0.empty() && l1.empty()) return std::nullopt;
    // A few late events are not worth writing all of a large segment again.
    const bool is_worth_it =
        !l2.empty() && 8 * (bytes_of(l0) + bytes_of(l1)) >= l2.back()->size_bytes;
    std::vector<metadata::SegmentPtr> segments = is_worth_it ? with_last_small(l2, l1) : l1;
    segments.insert(segments.end(), l0.begin(), l0.end());
    if (segments.size() < 2) return std::nullopt;
    return CompactionJob{oldest(segments, options_.l2_target_bytes), 2, ""};
  }

  const CompactionOptions& options_;
  const TimeBucket bucket_;
  const std::int64_t current_;
};

}  // namespace

std::vector<CompactionJob> plan_compaction(const metadata::State& state,
                                           const CompactionOptions& options, TimeBucket bucket,
                                           std::int64_t now_ns) {
  return CompactionPlanner().plan(state, options, bucket, now_ns);
}

std::vector<CompactionJob> CompactionPlanner::plan(const metadata::State& state,
                                                   const CompactionOptions& options,
                                                   TimeBucket bucket, std::int64_t now_ns,
                                                   const retention::Rules& limits) {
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
    auto job =
        Planner(own, bucket, now_ns).plan(group_of(state.segments, *key, bucket), key->second);
    const bool is_settled = !job && key->second + kBucketsUntilCold <= bucket_of(now_ns, bucket);
    if (job) jobs.push_back(*std::move(job));
    key = is_settled ? unsettled_.erase(key) : std::next(key);
  }
  return jobs;
}

}  // namespace lynxdb::storage
