// Lookups and totals agree with a walk over all segments, old segments stay small however many
// partitions there are, and deltas reproduce the state.
#include "consensus/metadata/segments.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>

#include "consensus/metadata/state_delta.h"
#include "consensus/metadata/summaries.h"
#include "consensus/metadata/testing.h"

namespace lynxdb::metadata {
namespace {

using SegmentModel = std::map<SegmentId, SegmentPtr>;

void expect_index_like(const SegmentModel& model, const std::string& name,
                       const IndexSegments& index, std::int64_t low_ns, std::int64_t high_ns) {
  std::vector<SegmentPtr> expected;
  std::vector<std::int64_t> times;
  std::uint64_t rows = 0;
  for (const auto& [id, segment] : model) {
    if (segment->index != name) continue;
    rows += segment->rows;
    times.insert(times.end(), {segment->time_min_ns, segment->time_max_ns});
    if (segment->time_max_ns >= low_ns && segment->time_min_ns <= high_ns)
      expected.push_back(segment);
  }
  std::vector<SegmentPtr> found;
  index.find(low_ns, high_ns, found);
  sort_by_id(found);
  EXPECT_EQ(found, expected);
  EXPECT_EQ(index.rows, rows);
  ASSERT_FALSE(times.empty());
  EXPECT_EQ(index.time_min_ns(), std::ranges::min(times));
  EXPECT_EQ(index.time_max_ns(), std::ranges::max(times));
}

TEST(SegmentLookup, AgreesWithAMapWhileGrowingAndShrinking) {
  std::minstd_rand random(7);
  const auto below = [&](std::uint64_t end) { return static_cast<std::int64_t>(random() % end); };
  Segments segments;
  SegmentModel model;
  for (int round = 0; round < 60; ++round) {
    const Segments older = segments;
    SegmentModel replayed = model;
    for (int i = 0; i < (round % 2 == 0 ? 300 : 2); ++i) {
      SegmentEntry entry = segment_of("k", 0, 1 + below(9));
      entry.id = SegmentId(below(1500));
      entry.index = std::to_string(below(3));
      entry.time_min_ns = below(2000) - 1000;
      entry.time_max_ns = entry.time_min_ns + below(50);
      if (round < 30 && below(4) > 0) {
        segments.put(model[entry.id] = std::make_shared<const SegmentEntry>(entry));
      } else {
        segments.erase(entry.id);
        model.erase(entry.id);
      }
    }
    ASSERT_EQ(SegmentModel(older.begin(), older.end()), replayed);
    segments.changes_since(older, [&](const SegmentPtr* before, const SegmentPtr* after) {
      if (before != nullptr) replayed.erase((*before)->id);
      if (after != nullptr) replayed.emplace((*after)->id, *after);
    });
    ASSERT_EQ(replayed, model);
    const std::int64_t low_ns = below(2000) - 1000;
    for (const auto& [name, index] : segments.indexes())
      expect_index_like(model, name, index, low_ns, low_ns + below(200));
  }
}

class ManySegments : public ::testing::Test {
 protected:
  static constexpr std::uint32_t kPartitions = 32;

  void run(const Command& command) { state_ = apply_command(state_, command).value(); }
  void upgrade() { run(RaiseFeatureLevel{base::FeatureLevel::kShipperEvents}); }
  // Each segment has one row of every partition.
  void flush(std::uint64_t segments) {
    const Offset begin = state_.partitions.at(PartitionId(0)).flushed_offset;
    CommitFlush command;
    for (std::uint32_t i = 0; i < kPartitions; ++i)
      command.partitions.push_back({PartitionId(i), 1, begin, begin + segments});
    for (Offset offset = begin; offset < begin + segments; ++offset) {
      SegmentEntry& entry = command.segments.emplace_back(segment_of("k", offset, offset + 1));
      entry.rows = kPartitions;
      for (std::uint32_t i = 1; i < kPartitions; ++i)
        entry.parts.push_back({PartitionId(i), {offset, offset + 1}, 1});
    }
    run(command);
  }
  static std::string bytes_of(const State& state) {
    std::string bytes;
    encode(state, bytes);
    return bytes;
  }

  State state_ = apply_command({}, CreateCluster{"c", kPartitions}).value();
};

TEST_F(ManySegments, OldOnesLoseTheirPartsFromLevel8On) {
  flush(1500);
  EXPECT_EQ(state_.segments.count_with_parts(), 1500U);
  upgrade();
  EXPECT_EQ(state_.segments.count_with_parts(), 512U);
  EXPECT_EQ(state_.segments.summaries().back(),
            (OffsetSummary{SegmentId(988), std::vector<Offset>(kPartitions, 988)}));
  const std::size_t size = bytes_of(state_).size();
  flush(1000);
  EXPECT_LT(bytes_of(state_).size() - size, 1000U * 40);
  EXPECT_EQ(state_.segments.indexes().at("main").rows, 2500U * kPartitions);
  EXPECT_EQ(state_hash(decode_state(bytes_of(state_)).value()), state_hash(state_));
}

TEST_F(ManySegments, MergesOfSummarizedOnesMustKeepEveryRow) {
  upgrade();
  flush(1100);
  ReplaceSegments merge{{SegmentId(1), SegmentId(1100)}, {*state_.segments.at(SegmentId(1100))}};
  EXPECT_FALSE(apply_command(state_, merge));
  merge.added.front().rows += kPartitions;
  run(merge);
  run(DropSegments{{SegmentId(2), SegmentId(1101)}});
  EXPECT_EQ(find_fault(state_), "");
}

TEST_F(ManySegments, DeltasAreSmallAndReproduceTheState) {
  upgrade();
  flush(kSegmentsWithPartsMax - 1);
  State before = state_;
  State copy = decode_state(bytes_of(state_)).value();
  const auto follow = [&] {
    EXPECT_FALSE(rebuilds_alike(before, state_));
    std::string delta = encode_delta(before, state_);
    copy = apply_delta(copy, delta).value();
    EXPECT_TRUE(bytes_of(copy) == bytes_of(state_));
    EXPECT_FALSE(apply_delta(copy, delta));
    delta[delta.size() / 2] ^= 1;
    EXPECT_FALSE(apply_delta(std::exchange(before, state_), delta));
    return delta.size();
  };
  const RecordChange change{.record = {.kind = "k", .name = "n", .body = std::string(5000, 'x')}};
  state_.records = state_.records.with({&change, 1}).value();
  ++state_.version;
  EXPECT_GT(follow(), 5000U);
  flush(1);
  EXPECT_LT(follow(), 600U);
  flush(1);  // Summarizes.
  follow();
  run(DropSegments{{SegmentId(1), SegmentId(1000)}});
  EXPECT_LT(follow(), 600U);
}

}  // namespace
}  // namespace lynxdb::metadata
