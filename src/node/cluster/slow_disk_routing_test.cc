// A slow node asks to be avoided only when that helps, and does not change its mind with every
// stall of the others.
#include "node/cluster/slow_disk_routing.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "cluster/placement/testing.h"
#include "consensus/metadata/command.h"

namespace lynxdb::node {
namespace {

// This is node 1 of three.
class SlowDisks : public ::testing::Test {
 protected:
  using Disk = cluster::NodeReport::Disk;
  static constexpr Disk kFine{};
  static constexpr Disk kStalling{.is_stalling = true};
  static constexpr Disk kSlow{.is_stalling = true, .is_slow = true};
  static constexpr Disk kRecovering{.is_slow = true};

  SlowDisks() {
    apply(metadata::CreateCluster{"c", 1, 3, 2});
    apply(metadata::RaiseFeatureLevel{base::kFloorFeatureLevel});
    for (const std::uint32_t id : {1U, 2U, 3U})
      for (const auto& command :
           cluster::testing::joining_commands(metadata::NodeId(id), metadata::kAllRoles, ""))
        apply(command);
  }

  void apply(const metadata::Command& command) {
    state_ = metadata::apply_command(state_, command).value();
  }
  // Whether this node is avoided afterwards.
  bool step(Disk own, Disk second, Disk third) {
    own_ = {.is_stalling = own.is_stalling, .is_slow = own.is_slow};
    clock_.advance(std::chrono::seconds(1));
    routing_.step(state_, {{metadata::NodeId(2), second}, {metadata::NodeId(3), third}});
    EXPECT_EQ(routing_.trouble().has_value(), routing_.report().is_avoided);
    return routing_.report().is_avoided;
  }

  metadata::State state_;
  base::ManualClock clock_{0};
  storage::DiskHealth own_;
  std::set<metadata::NodeId> avoided_;
  std::optional<std::set<std::uint64_t>> voters_{{1, 2, 3}};
  std::vector<std::uint64_t> successors_;
  SlowDiskRouting routing_{
      {.own_name = "node-1",
       .clock = &clock_,
       .own_disk = [this] { return own_; },
       .set_avoided = [this](std::set<metadata::NodeId> nodes) { avoided_ = std::move(nodes); },
       .leads_metadata = [] { return true; },
       .voters = [this] { return voters_; },
       .pass_leadership = [this](std::uint64_t member) { successors_.push_back(member); }}};
};

TEST_F(SlowDisks, OneSlowNodeIsAvoidedUntilItHasRecovered) {
  EXPECT_FALSE(step(kStalling, kFine, kFine));
  EXPECT_TRUE(step(kSlow, kFine, kFine));
  EXPECT_THAT(avoided_, ::testing::ElementsAre(metadata::NodeId(1)));
  EXPECT_TRUE(step(kSlow, kStalling, kStalling));
  EXPECT_TRUE(step(kRecovering, kFine, kFine));
  EXPECT_FALSE(step(kFine, kFine, kFine));
  EXPECT_THAT(avoided_, ::testing::IsEmpty());
}

TEST_F(SlowDisks, NobodyIsAvoidedWhenASharedDiskSlowsDownAndRecovers) {
  EXPECT_FALSE(step(kSlow, kStalling, kStalling));
  EXPECT_TRUE(routing_.is_widespread());
  EXPECT_FALSE(step(kSlow, kSlow, kSlow));
  EXPECT_FALSE(step(kRecovering, kFine, kFine));
  EXPECT_THAT(successors_, ::testing::IsEmpty());
}

TEST_F(SlowDisks, AvoidanceEndsWhenMostNodesAreSlow) {
  EXPECT_TRUE(step(kSlow, kFine, kFine));
  EXPECT_FALSE(step(kSlow, kSlow, kFine));
}

TEST_F(SlowDisks, OthersAreAvoidedOnlyIfTheyAskForIt) {
  step(kFine, kSlow, {.is_slow = true, .is_avoided = true});
  EXPECT_THAT(avoided_, ::testing::ElementsAre(metadata::NodeId(3)));
}

TEST_F(SlowDisks, FailedHandoversTryEachVoterWithGrowingPauses) {
  for (int second = 0; second < 30; ++second) step(kSlow, kFine, kFine);
  EXPECT_THAT(successors_, ::testing::ElementsAre(2, 3, 2));
}

TEST_F(SlowDisks, RaftLeadershipStaysWithoutAHealthyMajority) {
  apply(metadata::FenceNode{metadata::NodeId(2), 1});
  EXPECT_TRUE(step(kSlow, kFine, kFine));
  EXPECT_THAT(successors_, ::testing::IsEmpty());
  voters_.reset();  // The quorum is etcd's.
  step(kSlow, kFine, kFine);
  EXPECT_THAT(successors_, ::testing::ElementsAre(3));
}

}  // namespace
}  // namespace lynxdb::node
