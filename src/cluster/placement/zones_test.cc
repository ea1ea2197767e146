// Whatever happens to nodes, zones, roles and the replication factor, placement comes to rest with
// replicas spread across zones, and no step gives up an in-sync replica that is still needed.
#include <gtest/gtest.h>

#include <random>

#include "cluster/placement/placement.h"
#include "cluster/placement/testing.h"
#include "platform/base/sanitized_testing.h"

namespace lynxdb::cluster {
namespace {

class ZonePlacement : public ::testing::Test {
 protected:
  // One node for each letter, which is its zone; '-' has none.
  void create(std::uint32_t partitions, std::string_view zones) {
    state_ = {};
    commit(metadata::CreateCluster{"c", partitions, 3, 2});
    commit(metadata::RaiseFeatureLevel{base::kNewestFeatureLevel});
    for (const char zone : zones) join(zone);
    settle();
    created_ = 0;
  }

  static std::string zone_named(char zone) { return zone == '-' ? "" : std::string(1, zone); }

  void join(char zone) {
    for (const auto& command :
         testing::joining_commands(state_.next_node_id, metadata::kAllRoles, zone_named(zone)))
      commit(command);
  }

  void commit(const metadata::Command& command) {
    auto next = metadata::apply_command(state_, command);
    ASSERT_TRUE(next) << next.error().message;
    state_ = *std::move(next);
  }

  void restart_with_roles(const metadata::NodeEntry& node, std::uint8_t roles) {
    commit(metadata::RegisterNode{node.name, node.incarnation, roles, node.raft_id,
                                  node.cluster_address, node.http_address, node.epoch, true});
    commit(metadata::UnfenceNode{node.id, node.epoch + 1});
  }

  void commit_planned(const metadata::Command& command) {
    const metadata::Partitions before = state_.partitions;
    commit(command);
    const auto* assign = std::get_if<metadata::AssignReplicas>(&command);
    if (assign == nullptr) return;
    const metadata::Replication& old = before.at(assign->partition).copies;
    EXPECT_GE(state_.partitions.at(assign->partition).copies.isr.size(),
              std::min<std::size_t>(old.isr.size(), state_.replication_factor));
    for (const metadata::NodeId node : assign->replicas)
      created_ += std::ranges::count(old.replicas, node) == 0 ? 1 : 0;
  }

  // Followers catch up at random times. Fenced nodes count as gone.
  void settle() {
    std::set<metadata::NodeId> gone;
    for (const auto& [id, node] : state_.nodes)
      if (node.fenced) gone.insert(id);
    for (int round = 0; round < 2000 && !HasFailure(); ++round) {
      const auto plan = plan_placement(state_, gone, options_);
      for (const auto& command : plan) commit_planned(command);
      const auto lagging = testing::catch_up_commands(state_);
      if (plan.empty() && lagging.empty()) return;
      for (const auto& command : lagging)
        if (random_() % 3 != 0) commit(command);
    }
    FAIL() << "placement never comes to rest";
  }

  std::uint32_t takers() const {
    return static_cast<std::uint32_t>(std::ranges::count_if(state_.nodes, [](const auto& entry) {
      const metadata::NodeEntry& node = entry.second;
      return !node.fenced && !node.draining && node.has(metadata::Role::kIngest);
    }));
  }

  char random_zone() { return "aabbccd-"[random_() % 8]; }

  void change_something() {
    const auto place = static_cast<std::ptrdiff_t>(random_() % state_.nodes.size());
    const metadata::NodeEntry node = std::next(state_.nodes.begin(), place)->second;
    const bool has_spare = takers() > state_.replication_factor;
    const auto what = random_() % 7;
    if (what == 0) {
      join(random_zone());
    } else if (what == 1) {
      const auto factor = static_cast<std::uint32_t>(2 + random_() % (std::min(5U, takers()) - 1));
      commit(metadata::SetReplication{factor, static_cast<std::uint32_t>(1 + random_() % factor)});
    } else if (node.fenced) {
      commit(metadata::UnfenceNode{node.id, node.epoch});
    } else if (what == 2 && has_spare) {
      commit(metadata::FenceNode{node.id, node.epoch});
    } else if (what == 3 && has_spare) {
      commit(metadata::DrainNode{node.id, !node.draining});
    } else if (what == 4 && has_spare) {
      restart_with_roles(node, node.roles ^ static_cast<std::uint8_t>(metadata::Role::kIngest));
    } else {
      commit(metadata::SetZone{node.id, node.epoch, zone_named(random_zone())});
    }
  }

  metadata::State state_;
  PlacementOptions options_;
  std::mt19937 random_{1};
  int created_ = 0;
};

TEST_F(ZonePlacement, ZonesAddedLaterAreRespectedEvenWithoutBalancing) {
  create(12, "------");
  options_.balances = false;
  for (std::uint32_t i = 0; i < 6; ++i)
    commit(metadata::SetZone{metadata::NodeId(i + 1), 1, zone_named("aabbcc"[i])});
  ASSERT_NE(testing::find_layout_fault(state_), "");
  settle();
  for (const auto& [id, partition] : state_.partitions) {
    std::multiset<std::string> zones;
    for (const auto node : partition.copies.replicas) zones.insert(state_.nodes.at(node).zone);
    EXPECT_EQ(zones, (std::multiset<std::string>{"a", "b", "c"}));
  }
}

TEST_F(ZonePlacement, ALostZoneIsReplacedAndGetsItsReplicasBack) {
  create(30, "aabbcc");
  for (const std::uint32_t node : {5U, 6U}) commit(metadata::FenceNode{metadata::NodeId(node), 1});
  for (const auto& [id, partition] : state_.partitions) EXPECT_EQ(partition.copies.isr.size(), 2U);
  settle();
  EXPECT_EQ(testing::find_layout_fault(state_), "");
  for (const std::uint32_t node : {5U, 6U})
    commit(metadata::UnfenceNode{metadata::NodeId(node), 1});
  settle();
  EXPECT_EQ(testing::find_layout_fault(state_), "");
  EXPECT_LE(created_, 66);  // The minimum is 60.
}

TEST_F(ZonePlacement, ANewNodeTakesReplicasOnlyFromItsOwnZone) {
  create(30, "aabbcc");
  join('b');
  settle();
  EXPECT_EQ(testing::find_layout_fault(state_), "");
  EXPECT_LE(created_, 12);  // The minimum is 10.
}

TEST_F(ZonePlacement, ALeaderWithoutTheIngestRoleHandsOverItsReplicas) {
  create(6, "----");
  const metadata::NodeEntry first = state_.nodes.begin()->second;
  restart_with_roles(first, static_cast<std::uint8_t>(metadata::Role::kMeta));
  for (const auto& command : testing::catch_up_commands(state_)) commit(command);
  for (const auto& [id, partition] : metadata::Partitions(state_.partitions))
    if (std::ranges::count(partition.copies.isr, first.id) > 0)
      commit(metadata::MoveLeader{id, partition.leader_epoch, first.id});
  settle();
  EXPECT_EQ(testing::find_layout_fault(state_), "");
}

TEST_F(ZonePlacement, RandomHistoriesEndEvenlySpread) {
  for (unsigned seed = 0; seed < (base::testing::kIsSanitized ? 10U : 150U); ++seed) {
    random_.seed(seed);
    options_.moves_max = 1 + random_() % 4;
    std::string zones;
    for (auto nodes = 3 + random_() % 7; nodes > 0; --nodes) zones += random_zone();
    create(static_cast<std::uint32_t>(1 + random_() % 30), zones);
    for (int step = 0; step < 10; ++step) {
      change_something();
      settle();
      ASSERT_EQ(testing::find_layout_fault(state_), "") << "seed " << seed << ", step " << step;
      ASSERT_FALSE(HasFailure()) << "seed " << seed << ", step " << step;
    }
  }
}

}  // namespace
}  // namespace lynxdb::cluster
