// The metadata state machine: commands change what they expect to find and nothing else, every
// flushed event is in exactly one segment, and equal states have equal bytes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "consensus/metadata/command.h"
#include "consensus/metadata/immutable.h"
#include "consensus/metadata/testing.h"
#include "platform/base/feature_level.h"
#include "platform/io/fault_file.h"
#include "platform/io/record_log.h"
#include "platform/io/testing.h"

namespace lynxdb::metadata {
namespace {

using ::testing::HasSubstr;

std::string refusal(const State& state, const Command& command) {
  const auto next = apply_command(state, command);
  if (next) return "accepted";
  EXPECT_EQ(next.error().code, ErrorCode::kConflict);
  return next.error().message;
}

State flushed(std::uint64_t rows) {
  return *apply_command(created(), flush_of(0, rows, {segment_of("a", 0, rows)}));
}

TEST(CreateCluster, MakesPartitionsOnce) {
  const State state = *apply_command(State{}, CreateCluster{"id", 3});
  EXPECT_EQ(state.partitions.size(), 3U);
  EXPECT_EQ(state.version, 1U);
  EXPECT_THAT(refusal(state, CreateCluster{"other", 3}), HasSubstr("already exists"));
  EXPECT_THAT(refusal(State{}, CreateCluster{"id", 0}), HasSubstr("1 to 65536 partitions"));
}

TEST(CommitFlush, MovesOffsetAndSegmentsTogether) {
  const State state = flushed(10);
  EXPECT_EQ(state.partitions.at(PartitionId(0)).flushed_offset, 10U);
  ASSERT_EQ(state.segments.size(), 1U);
  EXPECT_EQ(state.segments.begin()->second->id, SegmentId(1));
  EXPECT_EQ(state.version, 2U);
  EXPECT_EQ(find_fault(state), "");
}

TEST(CommitFlush, SpreadsOneRangeOverSeveralIndexes) {
  SegmentEntry first = segment_of("a", 0, 10);
  SegmentEntry second = segment_of("b", 0, 10);
  first.rows = first.parts[0].rows = 4;
  second.rows = second.parts[0].rows = 6;
  EXPECT_EQ(refusal(created(), flush_of(0, 10, {first, second})), "accepted");
}

TEST(CommitFlush, IsRefusedWhenTheOffsetHasMoved) {
  const State state = flushed(10);
  EXPECT_THAT(refusal(state, flush_of(0, 10, {segment_of("b", 0, 10)})),
              HasSubstr("is flushed to 10, not 0"));
  EXPECT_THAT(refusal(state, flush_of(10, 10, {})), HasSubstr("would not move forward"));
}

TEST(CommitFlush, IsRefusedForAnotherLeaderEpoch) {
  CommitFlush flush = flush_of(0, 10, {segment_of("a", 0, 10)});
  flush.partitions[0].leader_epoch = 7;
  EXPECT_THAT(refusal(created(), flush), HasSubstr("has leader epoch 1, not 7"));
}

TEST(CommitFlush, IsRefusedWhenRowsAreMissingOrTooMany) {
  EXPECT_THAT(refusal(created(), flush_of(0, 11, {segment_of("a", 0, 10)})),
              HasSubstr("rows do not add up"));
  EXPECT_THAT(refusal(created(), flush_of(0, 10, {})), HasSubstr("rows do not add up"));
  const auto twice = {segment_of("a", 0, 10), segment_of("b", 0, 10)};
  EXPECT_THAT(refusal(created(), flush_of(0, 10, twice)), HasSubstr("rows do not add up"));
}

TEST(CommitFlush, IsRefusedForEventsOutsideOfItsRange) {
  SegmentEntry segment = segment_of("a", 0, 10);
  segment.parts[0].offsets = {5, 15};
  EXPECT_THAT(refusal(created(), flush_of(0, 10, {segment})), HasSubstr("not flushed"));
  segment = segment_of("a", 0, 10);
  segment.parts[0].partition = PartitionId(1);
  EXPECT_NE(refusal(created(), flush_of(0, 10, {segment})), "accepted");
}

TEST(CommitFlush, IsRefusedForASegmentThatBreaksItsOwnRules) {
  SegmentEntry segment = segment_of("a", 0, 10);
  segment.rows = 9;
  EXPECT_THAT(refusal(created(), flush_of(0, 10, {segment})), HasSubstr("rows do not add up"));
  segment = segment_of("", 0, 10);
  EXPECT_THAT(refusal(created(), flush_of(0, 10, {segment})), HasSubstr("no key"));
}

TEST(ReplaceSegments, KeepsTheRowsAndChangesTheSegments) {
  State state = flushed(10);
  state = *apply_command(state, flush_of(10, 15, {segment_of("b", 10, 15)}));
  SegmentEntry merged = segment_of("ab", 0, 15);
  merged.level = 1;
  const ReplaceSegments replace{{SegmentId(1), SegmentId(2)}, {merged}};
  const State after = *apply_command(state, replace);
  ASSERT_EQ(after.segments.size(), 1U);
  EXPECT_EQ(after.segments.begin()->second->object_key, "ab");
  EXPECT_EQ(find_fault(after), "");
  EXPECT_THAT(refusal(after, replace), HasSubstr("segment 1 is gone"));
}

TEST(ReplaceSegments, IsRefusedWhenRowsOrIndexDoNotAgree) {
  const State state = flushed(10);
  EXPECT_THAT(refusal(state, ReplaceSegments{{SegmentId(1)}, {segment_of("b", 0, 9)}}),
              HasSubstr("rows do not add up"));
  SegmentEntry other = segment_of("b", 0, 10);
  other.index = "audit";
  EXPECT_THAT(refusal(state, ReplaceSegments{{SegmentId(1)}, {other}}), HasSubstr("indexes"));
  EXPECT_THAT(refusal(state, ReplaceSegments{{}, {}}), HasSubstr("no segment"));
}

TEST(DropSegments, RetiresTheirRows) {
  const State state = flushed(10);
  const State after = *apply_command(state, DropSegments{{SegmentId(1)}});
  EXPECT_TRUE(after.segments.empty());
  EXPECT_EQ(after.partitions.at(PartitionId(0)).retired_rows, 10U);
  EXPECT_EQ(find_fault(after), "");
  EXPECT_THAT(refusal(after, DropSegments{{SegmentId(1)}}), HasSubstr("gone"));
  EXPECT_THAT(refusal(state, DropSegments{{SegmentId(1), SegmentId(1)}}), HasSubstr("gone"));
}

TEST(DropSegments, IsRefusedIfTheIndexBecameImmutableAfterItWasPlanned) {
  State state = *apply_command(flushed(10), RaiseFeatureLevel{base::FeatureLevel::kLevel11});
  const auto plan = [&] { return DropSegments{{SegmentId(1)}, immutable_revision(state.records)}; };
  const auto commit = [&](const RecordChange& change) {
    state = *apply_command(state, ChangeRecords{{change}});
  };
  const DropSegments first = plan();
  commit({.record = {.kind = std::string(kImmutableKind), .name = "other"}});
  EXPECT_EQ(refusal(state, first), "accepted");
  const DropSegments second = plan();
  commit({.record = {.kind = std::string(kImmutableKind), .name = "ma*"}});
  EXPECT_EQ(refusal(state, first), "the index 'main' is immutable");
  EXPECT_EQ(refusal(state, second), "the index 'main' is immutable");
  const DropSegments third = plan();
  EXPECT_EQ(refusal(state, third), "accepted");
  commit(put_immutable_guard(state.records));  // As a longer retention does.
  EXPECT_EQ(refusal(state, third), "the index 'main' is immutable");
}

// The expected bytes follow the grammar of docs/formats/metadata-log.md.
TEST(Command, KeepsTheBytesOfEachKind) {
  const NodeId node(2);
  const PartitionId partition(3);
  const RecordChange check{RecordChange::Action::kCheck,
                           {.kind = "k", .name = "n", .is_transient = true, .ownership = "o"},
                           5};
  const std::vector<std::pair<Command, std::vector<char>>> cases = {
      {DropSegments{{SegmentId(9)}}, {4, 1, 9}},
      {CreateCluster{"c", 4, 3, 2}, {5, 1, 'c', 4, 3, 2}},
      {RegisterNode{"n", 9, 7, 8, "c", "h", 4, true, true},
       {6, 1, 'n', 9, 0, 0, 0, 0, 0, 0, 0, 7, 8, 1, 'c', 1, 'h', 4, 2}},
      {FenceNode{node, 4}, {7, 2, 4}},
      {UnfenceNode{node, 4}, {8, 2, 4}},
      {RemoveNode{node}, {9, 2}},
      {ChangeIsr{partition, 4, 5, {{node, 6}}}, {10, 3, 4, 5, 1, 2, 6}},
      {AssignReplicas{partition, 4, {node}}, {11, 3, 4, 1, 2}},
      {MoveLeader{partition, 4, node}, {12, 3, 4, 2}},
      {AcceptLoss{partition, 4, node}, {13, 3, 4, 2}},
      {DrainNode{node, false}, {14, 2, 0}},
      {WantRebalance{true}, {15, 1}},
      {RestoreCluster{"c", 3, 2, "s"}, {16, 1, 'c', 3, 2, 1, 's'}},
      {RaiseFeatureLevel{base::FeatureLevel::kLevel11, 5, true}, {17, 11, 5, 1}},
      {RevokeKey{"h", 5}, {19, 1, 'h', 5, 0, 0, 0, 0, 0, 0, 0}},
      {NoteKeyUse{{"h"}, 5}, {20, 1, 1, 'h', 5, 0, 0, 0, 0, 0, 0, 0}},
      {DeleteSearch{"s"}, {22, 1, 's'}},
      {RestoreCluster{"c", 3, 2, "s", true}, {23, 1, 'c', 3, 2, 1, 's'}},
      {ChangeRecords{{check}}, {24, 1, 2, 1, 'k', 1, 'n', 0, 0, 6, 1, 'o', 1, 5}},
      {SetZone{node, 4, "z"}, {25, 2, 4, 1, 'z'}},
      {SetReplication{3, 2}, {26, 3, 2}},
      {EraseRows{SegmentId(9), "k"}, {27, 9, 1, 'k', 0, 0}},
      {ElectLeaders{{{partition, 4, node, 5, 6, {node}, false, true, {{7, 8}}}}},
       {28, 1, 3, 4, 2, 5, 6, 1, 2, 0, 3, 1, 7, 8}},
      {DropSegments{{SegmentId(9)}, 7}, {30, 1, 9, 7}},
  };
  for (const auto& [command, numbers] : cases) {
    const std::string expected(numbers.begin(), numbers.end());
    for (const Command& one : {command, decode_command(expected).value()}) {
      std::string bytes;
      encode(one, bytes);
      EXPECT_EQ(bytes, expected);
    }
  }
}

TEST(State, ComesBackFromItsBytes) {
  const State state = flushed(10);
  std::string bytes;
  encode(state, bytes);
  const State back = *decode_state(bytes);
  EXPECT_EQ(state_hash(back), state_hash(state));
  EXPECT_EQ(back.partitions, state.partitions);
  EXPECT_EQ(*back.segments.at(SegmentId(1)), *state.segments.at(SegmentId(1)));
}

TEST(State, HasAnotherHashAfterEveryCommand) {
  const State state = flushed(10);
  EXPECT_NE(state_hash(state), state_hash(created()));
  EXPECT_NE(state_hash(*apply_command(state, DropSegments{{SegmentId(1)}})), state_hash(state));
}

TEST(State, RefusesEveryDamage) {
  std::string bytes;
  encode(flushed(10), bytes);
  for (std::size_t bit = 0; bit < bytes.size() * 8; ++bit) {
    std::string damaged = bytes;
    damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ (1 << (bit % 8)));
    EXPECT_FALSE(decode_state(damaged)) << bit;
  }
  for (std::size_t cut = 0; cut < bytes.size(); ++cut) {
    EXPECT_FALSE(decode_state(bytes.substr(0, cut))) << cut;
  }
}

TEST(State, FindsAHoleInItsOwnManifest) {
  State state = flushed(10);
  state.segments = {};
  EXPECT_THAT(find_fault(state), HasSubstr("flushed to 10 but its segments have 0 events"));
}

TEST(Command, HasTheBytesThatItsPageShows) {
  io::FaultFileSystem disk;
  auto log = *io::RecordLogWriter::create(disk, "log", io::LogKind::kMetadata, 1, 0x5a17c0de);
  const std::vector<Command> commands = {CreateCluster{"c1", 1},
                                         flush_of(0, 2, {segment_of("k", 0, 2)})};
  for (const Command& command : commands) {
    std::string bytes;
    encode(command, bytes);
    const io::RecordParts record{1, bytes};
    ASSERT_TRUE(log.append(std::span(&record, 1)));
  }
  EXPECT_EQ(disk.contents("log"),
            io::testing::worked_bytes(LYNXDB_SOURCE_DIR "/docs/formats/metadata-log.md"));
}

TEST(Command, ComesBackFromItsBytes) {
  const std::vector<Command> commands = {CreateCluster{"id", 5},
                                         flush_of(0, 10, {segment_of("a", 0, 10)}),
                                         ReplaceSegments{{SegmentId(1)}, {segment_of("b", 0, 10)}},
                                         DropSegments{{SegmentId(1), SegmentId(900)}}};
  for (const Command& command : commands) {
    std::string bytes;
    encode(command, bytes);
    std::string again;
    encode(*decode_command(bytes), again);
    EXPECT_EQ(again, bytes);
    for (std::size_t cut = 0; cut < bytes.size(); ++cut) {
      EXPECT_FALSE(decode_command(bytes.substr(0, cut))) << cut;
    }
    EXPECT_FALSE(decode_command(bytes + "x"));
  }
  EXPECT_FALSE(decode_command("\x7f"));
}

}  // namespace
}  // namespace lynxdb::metadata
