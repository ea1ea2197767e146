// Zones and replication changes need level 8, survive every way a state is stored, and never leave
// a replica eligible that may lack events.
#include "consensus/metadata/replication_policy.h"

#include <gtest/gtest.h>

#include "consensus/metadata/command.h"
#include "consensus/metadata/state_delta.h"

namespace lynxdb::metadata {
namespace {

// One partition with replicas on three nodes, led by the first.
class ReplicationPolicyTest : public ::testing::Test {
 protected:
  void create(std::uint32_t min_isr, bool is_level_8 = true) {
    commit(CreateCluster{"c", 1, 3, min_isr});
    for (std::uint32_t i = 1; i <= 3; ++i) {
      RegisterNode node;
      node.name = "node-" + std::to_string(i);
      node.roles = kAllRoles;
      node.cluster_address = "a:1";
      commit(node);
      commit(UnfenceNode{NodeId(i), 1});
    }
    commit(AssignReplicas{PartitionId(0), 1, {NodeId(1), NodeId(2), NodeId(3)}});
    if (is_level_8) commit(RaiseFeatureLevel{base::FeatureLevel::kShipperEvents});
  }

  // Commands and states go through their encodings, as they do in logs and snapshots.
  void commit(const Command& command) {
    std::string bytes;
    encode(command, bytes);
    const auto next = apply_command(state_, decode_command(bytes).value());
    ASSERT_TRUE(next) << next.error().message;
    state_ = decode_state(snapshot_of(*next)).value();
  }

  static std::string snapshot_of(const State& state) {
    std::string bytes;
    encode(state, bytes);
    return bytes;
  }

  const PartitionState& partition() const { return state_.partitions.at(PartitionId(0)); }

  ChangeIsr isr_of_first(std::uint32_t nodes) const {
    ChangeIsr change{PartitionId(0), partition().leader_epoch, partition().partition_epoch, {}};
    for (std::uint32_t i = 1; i <= nodes; ++i) change.isr.push_back({NodeId(i), 1});
    return change;
  }

  State state_;
};

TEST_F(ReplicationPolicyTest, BothCommandsNeedLevel8) {
  create(2, /*is_level_8=*/false);
  EXPECT_FALSE(apply_command(state_, SetReplication{3, 1}));
  EXPECT_FALSE(apply_command(state_, SetZone{NodeId(1), 1, "a"}));
}

TEST_F(ReplicationPolicyTest, InvalidValuesAreRejected) {
  create(2);
  for (const SetReplication invalid : {SetReplication{0, 0}, {3, 0}, {2, 3}, {8, 2}})
    EXPECT_FALSE(apply_command(state_, invalid));
  EXPECT_FALSE(apply_command(state_, SetZone{NodeId(1), 2, "a"}));
  EXPECT_FALSE(apply_command(state_, SetZone{NodeId(1), 1, std::string(65, 'a')}));
}

TEST_F(ReplicationPolicyTest, AZoneIsStoredAndLeavesNoTraceWhenCleared) {
  create(2);
  State before = state_;
  commit(SetZone{NodeId(2), 1, "eu-west-1b"});
  EXPECT_EQ(state_.nodes.at(NodeId(2)).zone, "eu-west-1b");
  commit(SetZone{NodeId(2), 1, ""});
  before.version = state_.version;
  EXPECT_EQ(snapshot_of(state_), snapshot_of(before));
}

TEST_F(ReplicationPolicyTest, AHigherMinIsrWaitsForEnoughReplicas) {
  create(1);
  commit(isr_of_first(1));
  commit(SetReplication{5, 3});
  EXPECT_EQ(state_.replication_factor, 5U);
  commit(isr_of_first(2));
  EXPECT_EQ(state_.min_isr, 1U);
  EXPECT_EQ(target_replication_policy(state_), (ReplicationPolicy{5, 3}));
  commit(isr_of_first(3));
  EXPECT_EQ(state_.min_isr, 3U);
}

TEST_F(ReplicationPolicyTest, AShrinkProposedUnderTheOldMinIsrIsRejected) {
  create(1);
  const ChangeIsr shrink = isr_of_first(1);
  commit(SetReplication{3, 2});
  EXPECT_FALSE(apply_command(state_, shrink));
}

TEST_F(ReplicationPolicyTest, ReplicasThatALowerMinIsrLeavesBehindCannotLead) {
  create(2);
  commit(FenceNode{NodeId(3), 1});
  commit(FenceNode{NodeId(2), 1});
  ASSERT_EQ(partition().copies.elr, std::vector{NodeId(2)});
  commit(SetReplication{3, 1});
  commit(FenceNode{NodeId(1), 1});
  commit(UnfenceNode{NodeId(2), 1});
  EXPECT_FALSE(partition().copies.leader);
  commit(UnfenceNode{NodeId(1), 1});
  EXPECT_EQ(partition().copies.leader, NodeId(1));
}

TEST_F(ReplicationPolicyTest, ALeaderlessPartitionKeepsItsEligibleReplicas) {
  create(2);
  for (const std::uint32_t node : {3U, 2U, 1U}) commit(FenceNode{NodeId(node), 1});
  commit(SetReplication{3, 1});
  commit(UnfenceNode{NodeId(2), 1});
  EXPECT_EQ(partition().copies.leader, NodeId(2));
}

TEST_F(ReplicationPolicyTest, ARebuildFromADeltaKeepsThePolicy) {
  create(2);
  const State base = state_;
  commit(SetReplication{5, 3});
  ASSERT_FALSE(rebuilds_alike(base, state_));
  const State manifest = apply_delta(base, encode_delta(base, state_)).value();
  state_ = {};
  commit(RestoreCluster{"d", 3, 2, snapshot_of(manifest)});
  EXPECT_EQ(state_.replication_factor, 5U);
  EXPECT_EQ(state_.min_isr, 2U);
  EXPECT_EQ(target_replication_policy(state_).min_isr, 3U);
}

}  // namespace
}  // namespace lynxdb::metadata
