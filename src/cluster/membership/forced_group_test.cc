// A recovery keeps the newest metadata that is left, and can be interrupted at any step.
#include "cluster/membership/forced_group.h"

#include <gtest/gtest.h>

#include "cluster/membership/member_testing.h"
#include "platform/io/fault_file.h"

namespace lynxdb::cluster {
namespace {

constexpr metadata::PartitionId kOnlyPartition{0};

Survivor survivor_a() {
  return {
      .identity = {"a", 101, "test-cluster"}, .roles = metadata::kAllRoles, .cluster_address = "a"};
}

Result<SurvivingMetadata> surviving_in(io::FileSystem& files, const metadata::State* manifest) {
  const MemberFiles member = TRY(open_member_files(files, "data", MemberAccess::kReadOnly));
  return surviving_metadata(&member, manifest);
}

TEST(ForcedGroup, PrefersALogThatIsAheadOfTheManifest) {
  io::FaultFileSystem files;
  auto history = testing::three_node_history();
  testing::write_member_files(files, history);
  history.pop_back();
  const metadata::State manifest = testing::state_after(history);
  const auto found = surviving_in(files, &manifest);
  EXPECT_FALSE(found->was_behind);
  EXPECT_EQ(found->state.segments.size(), 1U);
}

TEST(ForcedGroup, ComparesSavedSearchesByTheirContents) {
  for (const std::string_view logged : {"error", "never committed"}) {
    auto history = testing::three_node_history();
    history.emplace_back(metadata::RaiseFeatureLevel{base::FeatureLevel::kSavedSearches});
    history.emplace_back(metadata::SaveSearch{{.id = "1", .name = "early", .query = "error"}});
    const metadata::State manifest = testing::state_after(history);
    std::get<metadata::SaveSearch>(history.back()).search.query = logged;
    history.emplace_back(metadata::SaveSearch{{.id = "2", .name = "late", .query = "warn"}});
    io::FaultFileSystem files;
    testing::write_member_files(files, history);
    const auto found = surviving_in(files, &manifest);
    EXPECT_EQ(found->was_behind, logged != "error");
    EXPECT_EQ(found->state.searches.size(), logged == "error" ? 2U : 1U);
  }
}

TEST(ForcedGroup, TakesSegmentsFromANewerManifestAndReplicasFromTheLog) {
  io::FaultFileSystem files;
  auto history = testing::three_node_history();
  metadata::State manifest = testing::state_after(history);
  manifest.nodes.clear();
  manifest.partitions.edit(kOnlyPartition)->copies = {};
  history.pop_back();
  testing::write_member_files(files, history);
  const auto found = surviving_in(files, &manifest);
  EXPECT_TRUE(found->was_behind);
  EXPECT_EQ(found->state.partitions.at(kOnlyPartition).flushed_offset, 10U);
  EXPECT_EQ(found->state.partitions.at(kOnlyPartition).copies.isr.size(), 3U);
  EXPECT_EQ(metadata::find_fault(found->state), "");
}

TEST(ForcedGroup, PrefersTheManifestToEntriesThatWereNeverCommitted) {
  io::FaultFileSystem files;
  auto history = testing::three_node_history();
  const metadata::State manifest = testing::state_after(history);
  std::get<metadata::CommitFlush>(history.back()).segments[0].object_key = "abandoned";
  history.emplace_back(metadata::WantRebalance{});
  testing::write_member_files(files, history);
  const auto found = surviving_in(files, &manifest);
  EXPECT_EQ(found->state.segments.begin()->second->object_key, "first");
}

TEST(ForcedGroup, FencesEveryNodeAndKeepsTheInSyncReplicasEligible) {
  const metadata::State before = testing::state_after(testing::three_node_history());
  const metadata::State after = state_after_recovery(
      before, survivor_a(), raft::testing::members({1, 2, 3}, {77}), raft::NodeId(99));
  EXPECT_EQ(metadata::find_fault(after), "");
  EXPECT_EQ(after.removed_members, (std::set<std::uint64_t>{1, 2, 3, 77}));
  EXPECT_EQ(metadata::find_node(after, "a")->raft_id, 99U);
  for (const auto& [id, node] : after.nodes) EXPECT_TRUE(node.fenced);
  const metadata::PartitionState& partition = after.partitions.at(kOnlyPartition);
  EXPECT_EQ(partition.copies.elr, before.partitions.at(kOnlyPartition).copies.isr);
  EXPECT_GT(partition.leader_epoch, 1000U);
}

TEST(ForcedGroup, AManifestFromBeforeAnyNodeRegisteredStillKeepsTheSurvivorsLog) {
  Survivor survivor = survivor_a();
  survivor.log_starts[kOnlyPartition] = 7;
  const metadata::State after =
      state_after_recovery(metadata::created(), survivor, {}, raft::NodeId(99));
  EXPECT_EQ(metadata::find_fault(after), "");
  const metadata::PartitionState& partition = after.partitions.at(kOnlyPartition);
  EXPECT_EQ(partition.copies.elr, std::vector{metadata::find_node(after, "a")->id});
  EXPECT_EQ(partition.flushed_offset, 7U);
}

TEST(ForcedGroup, CanBeRepeatedAfterACrashAtAnyStep) {
  const std::uint64_t hash =
      metadata::state_hash(testing::state_after(testing::three_node_history()));
  for (std::uint64_t steps = 0;; ++steps) {
    io::FaultFileSystem files;
    testing::write_member_files(files, testing::three_node_history());
    const metadata::State before = surviving_in(files, nullptr)->state;
    files.stop_after(steps);
    const bool is_done = force_group(files, "data", before, survivor_a(), 1).has_value();
    files.crash_torn(steps);
    auto member = open_member_files(files, "data", MemberAccess::kReadOnly);
    ASSERT_TRUE(member) << steps << ": " << member.error().message;
    if (generation_of(member->last) == 0) {
      ASSERT_FALSE(is_done);
      const metadata::State again = surviving_in(files, nullptr)->state;
      EXPECT_EQ(metadata::state_hash(again), hash) << steps;
      ASSERT_TRUE(force_group(files, "data", again, survivor_a(), 2));
      member = open_member_files(files, "data", MemberAccess::kReadOnly);
    }
    EXPECT_EQ(member->members.voters, std::vector{member->id}) << steps;
    EXPECT_EQ(replay_member_log(*member)->segments.size(), 1U);
    if (is_done) return;
  }
}

}  // namespace
}  // namespace lynxdb::cluster
