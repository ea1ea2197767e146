// A rewrite retires exactly the erased rows, together with its progress. Deletes survive a rebuild,
// and their filters leave the log on request.
#include "consensus/metadata/deletes.h"

#include <gtest/gtest.h>

#include "consensus/metadata/index_drops.h"
#include "consensus/metadata/mirrored_metadata.h"
#include "consensus/metadata/testing.h"
#include "platform/io/fault_file.h"
#include "platform/io/whole_file.h"

namespace lynxdb::metadata {
namespace {

constexpr const char* kDeletedText = "search hunter2";

Delete sample_delete() {
  return {.id = "del_1",
          .filter = {.index = "main", .text = kDeletedText, .now_ns = 7, .ends = {10}},
          .requested_by = "root",
          .erase_at_ns = 99,
          .matched_events = 3};
}

std::vector<Command> commands_up_to_a_delete() {
  return {CreateCluster{"test-cluster", 1}, RaiseFeatureLevel{base::FeatureLevel::kShipperEvents},
          flush_of(0, 10, {segment_of("old", 0, 10)}),
          flush_of(10, 12, {segment_of("new", 10, 12)}),
          ChangeRecords{{put_delete(sample_delete())}}};
}

class DeletesTest : public ::testing::Test {
 protected:
  void SetUp() override {
    for (const Command& command : commands_up_to_a_delete()) ASSERT_TRUE(commit(command));
  }

  // Passes the command and the resulting state through their encodings, which checks I9.
  bool commit(const Command& command) {
    std::string bytes;
    encode(command, bytes);
    EXPECT_FALSE(decode_command(bytes.substr(0, bytes.size() - 1)));
    const Result<State> next = apply_command(state_, decode_command(bytes).value());
    if (!next) return false;
    bytes.clear();
    encode(*next, bytes);
    state_ = decode_state(bytes).value();
    return true;
  }

  Delete stored() const { return find_delete(state_, "del_1").value(); }

  // Leaves `rows` of the segment "old".
  EraseRows erasure(std::uint64_t rows) const {
    Delete entry = stored();
    entry.erased_events = 10 - rows;
    EraseRows command{.segment = SegmentId(1), .object_key = "old", .changes = {put_delete(entry)}};
    if (rows == 0) return command;
    command.rest = segment_of("rest", 0, 10);
    command.rest->rows = command.rest->parts[0].rows = rows;
    return command;
  }

  State state_;
};

TEST_F(DeletesTest, ADeleteSkipsNoPhaseAndNeverGoesBack) {
  const Delete hidden = stored();
  Delete next = hidden;
  next.phase = DeletePhase::kPurging;
  EXPECT_DEATH(update_delete(hidden, next), "steps");
  next.phase = DeletePhase::kRewriting;
  EXPECT_DEATH(update_delete(next, hidden), "steps");
  EXPECT_TRUE(commit(ChangeRecords{{update_delete(hidden, next)}}));
}

TEST_F(DeletesTest, ARecordDecodesToWhatWasStoredAndNoPrefixOfItDoes) {
  Delete expected = sample_delete();
  expected.revision = stored().revision;
  EXPECT_EQ(stored(), expected);
  const std::string body = encode_delete(expected);
  for (std::size_t size = 0; size < body.size(); ++size)
    EXPECT_FALSE(decode_delete({.body = body.substr(0, size)})) << size;
}

TEST_F(DeletesTest, OnlySegmentsWithEarlierEventsOfItsIndexAndTimeAreChecked) {
  Delete entry = stored();
  ASSERT_EQ(unchecked_segments(state_, entry).size(), 1U);
  EXPECT_EQ(unchecked_segments(state_, entry).front()->object_key, "old");
  entry.next_segment = SegmentId(2);
  EXPECT_TRUE(unchecked_segments(state_, entry).empty());
  entry = stored();
  entry.filter.from_ns = 10;
  EXPECT_TRUE(unchecked_segments(state_, entry).empty());

  SegmentEntry summarized = segment_of("summarized", 10, 12);
  summarized.parts.clear();
  EXPECT_TRUE(stored().filter.may_cover(summarized));
  summarized.index = "other";
  EXPECT_FALSE(stored().filter.may_cover(summarized));
}

TEST_F(DeletesTest, ARewriteRetiresTheErasedRowsAndStaysInADroppedIndex) {
  ASSERT_TRUE(commit(ChangeRecords{{put_drops(state_, {{"main", SegmentId(2)}})}}));
  ASSERT_TRUE(commit(erasure(7)));
  const SegmentEntry& rest = *state_.segments.at(SegmentId(1));
  EXPECT_EQ(rest.object_key, "rest");
  EXPECT_TRUE(DropFilter(*index_drops(state_)).hides(rest));
  EXPECT_EQ(state_.partitions.at(PartitionId(0)).retired_rows, 3U);
  EXPECT_EQ(stored().erased_events, 3U);
  EXPECT_FALSE(commit(erasure(6))) << "it names the object from before";
}

TEST_F(DeletesTest, ASegmentWithoutOtherRowsGoes) {
  ASSERT_TRUE(commit(erasure(0)));
  EXPECT_EQ(state_.segments.size(), 1U);
  EXPECT_EQ(state_.partitions.at(PartitionId(0)).retired_rows, 10U);
}

TEST_F(DeletesTest, OfAMergeAndARewriteOnlyTheFirstCommits) {
  const ReplaceSegments merge{{SegmentId(1), SegmentId(2)}, {segment_of("merged", 0, 12)}};
  const State before = state_;
  ASSERT_TRUE(commit(erasure(7)));
  EXPECT_FALSE(commit(merge));
  state_ = before;
  ASSERT_TRUE(commit(merge));
  EXPECT_FALSE(commit(erasure(7)));
  EXPECT_EQ(unchecked_segments(state_, stored()).front()->object_key, "merged");
}

TEST_F(DeletesTest, ARewriteIsRefusedAfterAnUndoOrIfItIsNotAPartOfTheSegment) {
  EXPECT_FALSE(commit(erasure(10)));
  EraseRows command = erasure(7);
  command.rest->index = "other";
  EXPECT_FALSE(commit(command));
  command = erasure(7);
  command.rest->parts[0].offsets.end = 12;
  EXPECT_FALSE(commit(command));

  command = erasure(7);
  Delete undone = stored();
  undone.forget_filter();
  ASSERT_TRUE(commit(ChangeRecords{{put_delete(undone)}}));
  EXPECT_TRUE(hiding_filters(state_).empty());
  EXPECT_FALSE(commit(command));
}

TEST_F(DeletesTest, ARebuildKeepsTheDeleteAndForgetsWhichNodesWereClean) {
  ASSERT_TRUE(commit(ChangeRecords{{put_delete_note(node_note_name(""), {stored().revision})}}));
  EXPECT_TRUE(unclean_nodes(state_, stored()).empty());
  RestoreCluster restore{.cluster_id = "next"};
  encode(std::exchange(state_, {}), restore.left);
  ASSERT_TRUE(commit(restore));
  EXPECT_EQ(hiding_filters(state_), std::vector{sample_delete().filter});
  EXPECT_EQ(unclean_nodes(state_, stored()).size(), 1U);
}

TEST_F(DeletesTest, OnlyTheNewestReceiptsAreKept) {
  for (std::size_t i = 0; i < kDeleteReceiptsMax; ++i) {
    Delete entry{.id = std::to_string(i), .phase = DeletePhase::kDone};
    RecordChange put = put_delete(entry);
    put.record.kind = kDeleteReceiptsKind;
    state_.records = state_.records.with({&put, 1}).value();
  }
  ASSERT_TRUE(commit(ChangeRecords{finish_delete(state_, stored(), 100)}));
  EXPECT_TRUE(pending_deletes(state_).empty());
  EXPECT_EQ(delete_receipts(state_).size(), kDeleteReceiptsMax);
  EXPECT_EQ(stored().finished_ns, 100);
  EXPECT_EQ(stored().filter.text, "");
}

TEST(DeleteHistory, AForgottenFilterIsInNoFileOfTheMetadata) {
  io::FaultFileSystem disk;
  const auto has_filter = [&] {
    for (const std::string directory : {"meta", "meta/copy"}) {
      const std::vector<std::string> names = disk.list(directory).value();
      for (const std::string& name : names)
        if (const auto bytes = io::read_file(disk, directory + "/" + name, 1U << 20U);
            bytes && bytes->find(kDeletedText) != std::string::npos)
          return true;
    }
    return false;
  };
  auto store = MirroredMetadata::open(disk, {"meta"}).value();
  for (const Command& command : commands_up_to_a_delete()) ASSERT_TRUE(store->propose(command));
  ASSERT_TRUE(change_records(
      *store, finish_delete(*store->state(), pending_deletes(*store->state()).front(), 100)));
  ASSERT_TRUE(has_filter());
  ASSERT_TRUE(store->forget_history(History::kOwn));
  ASSERT_TRUE(store->forget_history(History::kOwn));
  EXPECT_FALSE(has_filter());

  const std::uint64_t hash = state_hash(*store->state());
  store.reset();
  disk.crash();
  EXPECT_EQ(state_hash(*MirroredMetadata::open(disk, {"meta"}).value()->state()), hash);
}

}  // namespace
}  // namespace lynxdb::metadata
