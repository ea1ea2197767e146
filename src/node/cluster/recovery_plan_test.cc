// A recovery is refused whenever it could split the cluster, and its preview names what is at risk.
#include "node/cluster/recovery_plan.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>

#include "cluster/membership/member_testing.h"

namespace lynxdb::node {
namespace {

class RecoveryPlan : public ::testing::Test {
 protected:
  // Node a has survived with 5 unflushed events; b and c are stopped.
  RecoveryPlan() {
    found_.survivor.identity = {"a", 101, "test-cluster"};
    found_.metadata.state = cluster::testing::state_after(cluster::testing::three_node_history());
    found_.member = raft::NodeId(1);
    found_.last = {9, raft::Term(1)};
    found_.members = raft::testing::members({1, 2, 3});
    found_.wal.partitions[kPartition] = {0, 15};
    found_.nodes = {{.name = "b", .is_stopped = true}, {.name = "c", .is_stopped = true}};
    found_.lease_holders = {"a", "b", "c"};
  }

  cluster::Introduction& run_b() {
    cluster::Introduction& answer = found_.nodes[0].answer.emplace();
    answer.cluster_id = "test-cluster";
    answer.in_group = true;
    answer.raft_id = raft::NodeId(2);
    answer.last = found_.last;
    return answer;
  }

  std::string refusal(RecoveryConsent consent = {}) const {
    const auto checked = check_recovery(found_, consent);
    return checked ? "" : checked.error().message;
  }

  static constexpr metadata::PartitionId kPartition{0};
  RecoveryFindings found_;
};

TEST_F(RecoveryPlan, CountsWhatIsHeld) {
  const RecoveryPreview preview = preview_recovery(found_);
  EXPECT_EQ(preview.flushed_events, 10U);
  EXPECT_EQ(preview.unflushed_events, 5U);
  EXPECT_TRUE(preview.at_risk.empty());
  EXPECT_THAT(preview.warnings, ::testing::ElementsAre(::testing::HasSubstr("cannot count")));
  EXPECT_EQ(refusal(), "");
  EXPECT_FALSE(is_recovered(found_));
}

TEST_F(RecoveryPlan, CountsWhatOnlyADivergedCopyHasFlushedAsLost) {
  found_.is_rolled_back = found_.has_diverged = found_.knows_divergence = true;
  found_.given_up_events = 500;
  EXPECT_EQ(preview_recovery(found_).lost_events, 500U);
  EXPECT_THAT(check_recovery(found_, {}).error().suggestion, ::testing::HasSubstr("cluster claim"));
  EXPECT_EQ(refusal({.accept_loss = true}), "");
}

TEST_F(RecoveryPlan, NamesPartitionsWithoutAnInSyncReplicaAndTheirHolders) {
  std::erase(found_.metadata.state.partitions.edit(kPartition)->copies.isr, metadata::NodeId(1));
  const RecoveryPreview preview = preview_recovery(found_);
  EXPECT_EQ(preview.at_risk, std::vector{kPartition});
  EXPECT_THAT(preview.warnings, ::testing::Contains(::testing::HasSubstr("unless b or c")));
}

TEST_F(RecoveryPlan, ASurvivorThatHasRestartedIsStillInSync) {
  metadata::Replication& copies = found_.metadata.state.partitions.edit(kPartition)->copies;
  copies.restarted = std::exchange(copies.isr, {});
  EXPECT_TRUE(preview_recovery(found_).at_risk.empty());
}

TEST_F(RecoveryPlan, NotEvenForceOverridesAMajorityOrALeader) {
  run_b();
  EXPECT_THAT(refusal({.force = true}), ::testing::HasSubstr("a majority"));
  run_b().doubts_log = true;
  EXPECT_EQ(refusal(), "");
  run_b().is_joining = true;
  EXPECT_EQ(refusal(), "");
  found_.log_was_cut = true;
  run_b().has_leader = true;
  EXPECT_THAT(refusal({.force = true}), ::testing::HasSubstr("is working"));
}

TEST_F(RecoveryPlan, PrefersASurvivorWithNewerMetadata) {
  found_.members = raft::testing::members({1, 2, 3, 4, 5});
  ++run_b().last.index;
  EXPECT_THAT(refusal(), ::testing::HasSubstr("b has newer metadata"));
  EXPECT_EQ(refusal({.force = true}), "");
}

TEST_F(RecoveryPlan, WaitsForTheLeaseOfANodeThatMayOnlyBeCutOff) {
  found_.nodes[1].is_stopped = false;
  EXPECT_THAT(refusal(), ::testing::HasSubstr("c cannot be reached"));
  found_.lease_holders = {"a"};
  EXPECT_EQ(refusal(), "");
}

TEST_F(RecoveryPlan, NamesANodeThatListensWithoutAnswering) {
  const auto names_b = ::testing::Contains(::testing::StartsWith("b accepts connections"));
  found_.nodes[0] = {.name = "b", .is_listening = true};
  EXPECT_THAT(preview_recovery(found_).warnings, names_b);
  run_b();
  EXPECT_THAT(preview_recovery(found_).warnings, ::testing::Not(names_b));
}

TEST_F(RecoveryPlan, ResumesItsOwnRecoveryButNotThatOfAnotherNode) {
  found_.mark = {1, "a"};
  EXPECT_EQ(refusal(), "");
  found_.mark = {1, "b"};
  EXPECT_THAT(refusal(), ::testing::HasSubstr("already been recovered from b"));
  found_.successor = "rebuilt";
  EXPECT_THAT(refusal({.force = true}), ::testing::HasSubstr("was rebuilt"));
}

TEST_F(RecoveryPlan, AGapBeforeTheLogMustBeAccepted) {
  found_.wal.partitions[kPartition].begin = 12;
  EXPECT_THAT(refusal({.force = true}), ::testing::StartsWith("2 events"));
  EXPECT_EQ(refusal({.accept_loss = true}), "");
  EXPECT_EQ(preview_recovery(found_).unflushed_events, 3U);
}

}  // namespace
}  // namespace lynxdb::node
