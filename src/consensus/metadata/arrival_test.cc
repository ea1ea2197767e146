// Size limits evict in the order of arrival, whatever the timestamps and whoever merged the
// segments.
#include "consensus/metadata/arrival.h"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "consensus/metadata/expiry_plan.h"

namespace lynxdb::metadata {
namespace {

SegmentPtr arrived_segment(std::uint64_t id, OffsetRange offsets, std::int64_t time_ns,
                           std::uint32_t level = 0, std::optional<SegmentId> arrival = {}) {
  return std::make_shared<const SegmentEntry>(
      SegmentEntry{.id = SegmentId(id),
                   .object_key = "segments/c/web.a7/day/l1-9a1" + segment_key_suffix(arrival),
                   .size_bytes = 10,
                   .rows = offsets.size(),
                   .index = "web",
                   .level = level,
                   .time_min_ns = time_ns,
                   .time_max_ns = time_ns,
                   .parts = {{PartitionId(0), offsets, offsets.size()}}});
}

// Leaves out the last one, which is never evicted.
std::vector<std::uint64_t> eviction_order(const std::vector<SegmentPtr>& list) {
  Segments segments;
  for (const SegmentPtr& segment : list) segments.put(segment);
  const ExpiryPlan plan = plan_expiry(segments, {.total_bytes = 1}, 0);
  std::vector<std::uint64_t> ids;
  for (const SegmentPtr& segment : plan.expired.at(0).segments) ids.push_back(segment->id.value());
  return ids;
}

TEST(Arrival, IsTheIdUnlessTheKeySaysOtherwise) {
  EXPECT_EQ(arrival_of(*arrived_segment(9, {0, 1}, 0)), SegmentId(9));
  EXPECT_EQ(arrival_of(*arrived_segment(9, {0, 1}, 0, 1, SegmentId(4))), SegmentId(4));
  for (const char* key : {"", ".lsg", "7.lsg", "x.a.lsg", "x.a99999999999999999999.lsg"}) {
    SegmentEntry segment;
    segment.object_key = key;
    EXPECT_FALSE(arrival_in_key(segment)) << key;
  }
}

TEST(Arrival, OfAMergeIsNotMovedByALateEvent) {
  const std::vector inputs{arrived_segment(90, {500, 501}, 0), arrived_segment(2, {0, 100}, 0)};
  EXPECT_EQ(arrival_of_merge(inputs), SegmentId(2));
}

TEST(Arrival, DecidesEvictionInsteadOfTimestamps) {
  EXPECT_EQ(eviction_order({arrived_segment(5, {20, 30}, 900), arrived_segment(6, {30, 40}, 1),
                            arrived_segment(7, {0, 20}, 999, 1, SegmentId(2)),
                            arrived_segment(8, {40, 50}, 50)}),
            (std::vector<std::uint64_t>{7, 5, 6}));
}

TEST(Arrival, OfUntaggedMergesFollowsFromOffsetsOrElseTimes) {
  std::vector list{arrived_segment(5, {40, 50}, 500), arrived_segment(6, {50, 60}, 600),
                   arrived_segment(7, {20, 40}, 100, 1), arrived_segment(8, {0, 20}, 200, 2)};
  EXPECT_EQ(eviction_order(list), (std::vector<std::uint64_t>{8, 7, 5}));
  for (SegmentPtr& segment : list) {
    auto summarized = std::make_shared<SegmentEntry>(*segment);
    summarized->parts.clear();
    segment = summarized;
  }
  EXPECT_EQ(eviction_order(list), (std::vector<std::uint64_t>{7, 8, 5}));
}

}  // namespace
}  // namespace lynxdb::metadata
