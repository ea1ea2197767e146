// A removal is checked against the newest state, however the cluster changes while it is planned.
#include "node/cluster/cluster_admin.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/scripted_metadata.h"
#include "platform/base/runtime.h"

namespace lynxdb::node {
namespace {

using metadata::NodeId;
using metadata::PartitionId;

class NodeRemoval : public ::testing::Test {
 protected:
  NodeRemoval() {
    metadata_.assign(0);
    metadata_.assign(1);
    metadata_.apply(metadata::FenceNode{NodeId(3), 1});
    planned_from_ = metadata_.state();
  }

  Result<server::ClusterPlan> remove(std::chrono::seconds patience = std::chrono::seconds(60)) {
    return remove_node(metadata_, *planned_from_,
                       {.kind = server::ClusterWish::Kind::kRemove, .node = "n3", .force = true},
                       base::steady_now() + patience);
  }

  void move_last_leader() {
    const PartitionId id(1);
    metadata_.apply(
        metadata::MoveLeader{id, metadata_.state()->partitions.at(id).leader_epoch, NodeId(2)});
  }

  cluster::testing::ScriptedMetadata metadata_{2};
  metadata::StatePtr planned_from_;
};

TEST_F(NodeRemoval, PlansAgainWhenAPartitionHasChanged) {
  move_last_leader();
  const auto plan = remove();
  ASSERT_TRUE(plan) << plan.error().message;
  EXPECT_EQ(plan->moves.size(), 2U);
  EXPECT_FALSE(metadata_.state()->nodes.contains(NodeId(3)));
}

TEST_F(NodeRemoval, SucceedsWhenSomebodyElseWasFaster) {
  ASSERT_TRUE(remove());
  EXPECT_TRUE(remove());
}

TEST_F(NodeRemoval, KeepsANodeThatHasComeBack) {
  metadata_.apply(metadata::UnfenceNode{NodeId(3), 1});
  EXPECT_THAT(remove().error().message, ::testing::HasSubstr("is running"));
  EXPECT_TRUE(metadata_.state()->nodes.contains(NodeId(3)));
}

TEST_F(NodeRemoval, GivesUpAtTheDeadline) {
  move_last_leader();
  EXPECT_EQ(remove(std::chrono::seconds(0)).error().code, ErrorCode::kConflict);
}

}  // namespace
}  // namespace lynxdb::node
