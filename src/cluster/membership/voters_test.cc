// Voters end up on meta nodes, and survive the loss of a zone whenever some choice of them would.
#include "cluster/membership/voters.h"

#include <gtest/gtest.h>

#include <bit>
#include <random>

namespace lynxdb::cluster {
namespace {

class Voters : public ::testing::Test {
 protected:
  // One meta node for each letter, which is its zone; '-' has none. The first `voters` vote.
  void create(std::string_view zones, std::size_t voters) {
    state_ = {};
    members_ = {};
    absent_ = {};
    for (std::uint32_t i = 1; i <= zones.size(); ++i) {
      node(i).fenced = false;
      node(i).roles = metadata::kAllRoles;
      node(i).raft_id = i;
      if (zones[i - 1] != '-') node(i).zone = zones.substr(i - 1, 1);
      (i <= voters ? members_.voters : members_.learners).emplace_back(i);
    }
  }

  metadata::NodeEntry& node(std::uint64_t id) {
    return state_.nodes[metadata::NodeId(static_cast<std::uint32_t>(id))];
  }
  void stop_for_long(std::uint64_t id) {
    node(id).fenced = true;
    absent_.emplace(id);
  }
  void drop_meta_role(std::uint64_t id) {
    node(id).roles = static_cast<std::uint8_t>(metadata::Role::kIngest);
  }

  // The numbers of the voters.
  std::string settle() {
    for (int step = 0;
         const auto change = plan_voters(state_, members_, members_.voters.front(), absent_);
         ++step) {
      members_ = raft::changed(members_, *change).value();
      if (change->kind == raft::MembershipChange::Kind::kDemote &&
          !absent_.contains(change->node)) {
        EXPECT_GE(members_.voters.size(), 3U);
      }
      if (step > 20) return "never at rest";
    }
    std::string numbers;
    for (const raft::NodeId voter : members_.voters) numbers += std::to_string(voter.value());
    return numbers;
  }

  bool survive_any_zone(const std::vector<raft::NodeId>& voters) {
    return std::ranges::all_of(voters, [&](raft::NodeId lost) {
      const auto left = std::ranges::count_if(voters, [&](raft::NodeId other) {
        return node(other.value()).zone != node(lost.value()).zone;
      });
      return static_cast<std::size_t>(left) > voters.size() / 2;
    });
  }

  // The size of the largest set of three or five meta nodes that survives, by trying all; or 0.
  std::size_t largest_surviving_set() {
    std::size_t largest = 0;
    for (unsigned set = 0; set < 1U << state_.nodes.size(); ++set) {
      if (std::popcount(set) != 3 && std::popcount(set) != 5) continue;
      std::vector<raft::NodeId> voters;
      for (unsigned i = 0; i < state_.nodes.size(); ++i)
        if ((set >> i & 1U) != 0 && node(i + 1).has(metadata::Role::kMeta))
          voters.emplace_back(i + 1);
      if (std::cmp_equal(voters.size(), std::popcount(set)) && survive_any_zone(voters))
        largest = std::max(largest, voters.size());
    }
    return largest;
  }

  metadata::State state_;
  raft::Configuration members_;
  std::set<raft::NodeId> absent_;
};

TEST_F(Voters, WithoutZonesLearnersFillUpToAnOddNumber) {
  create("----", 3);
  EXPECT_EQ(settle(), "123");
  create("------", 3);
  EXPECT_EQ(settle(), "12345");
  create("-------", 7);
  EXPECT_EQ(settle(), "1234567");
}

TEST_F(Voters, VotersWithoutTheMetaRoleAreReplaced) {
  create("------", 3);
  for (const unsigned id : {1U, 2U, 3U}) drop_meta_role(id);
  EXPECT_EQ(settle(), "456");
}

TEST_F(Voters, ThreeVotersStayEvenIfFewerHaveTheMetaRole) {
  create("---", 3);
  drop_meta_role(2);
  drop_meta_role(3);
  EXPECT_EQ(settle(), "123");
}

TEST_F(Voters, NobodyIsDemotedWhileANeededVoterIsDown) {
  create("aaabc", 5);
  node(5).fenced = true;
  EXPECT_EQ(settle(), "12345");
  node(5).fenced = false;
  EXPECT_EQ(settle(), "145");
}

TEST_F(Voters, TheBriefLossOfAZoneChangesNothing) {
  create("aabbcc", 3);
  const std::string before = settle();
  node(1).fenced = node(2).fenced = true;
  EXPECT_EQ(settle(), before);
}

TEST_F(Voters, RandomGroupsSurviveAZoneWheneverThatIsPossible) {
  for (unsigned seed = 0; seed < 500; ++seed) {
    std::mt19937 random(seed);
    std::string zones;
    for (auto nodes = 3 + random() % 7; nodes > 0; --nodes) zones += "aaabbccd"[random() % 8];
    create(zones, 1 + random() % zones.size());
    for (std::size_t id = 4; id <= zones.size(); ++id)
      if (random() % 4 == 0) drop_meta_role(id);
    ASSERT_NE(settle(), "never at rest") << "seed " << seed;
    for (const raft::NodeId voter : members_.voters)
      ASSERT_TRUE(node(voter.value()).has(metadata::Role::kMeta)) << "seed " << seed;
    const std::size_t surviving = survive_any_zone(members_.voters) ? members_.voters.size() : 0;
    ASSERT_EQ(surviving, largest_surviving_set()) << "seed " << seed;
  }
}

TEST_F(Voters, AnAbsentVoterIsDemotedFirstAndDoesNotTakeItsVoteBack) {
  create("----", 3);
  node(2).fenced = true;
  EXPECT_EQ(settle(), "123");
  stop_for_long(2);
  EXPECT_EQ(plan_voters(state_, members_, raft::NodeId(1), absent_).value().node, raft::NodeId(2));
  EXPECT_EQ(settle(), "134");
  node(2).fenced = false;
  EXPECT_EQ(settle(), "134");
}

TEST_F(Voters, AnAbsentVoterStaysWithoutALiveSpareOrALiveMajority) {
  create("----", 3);
  stop_for_long(2);
  node(4).fenced = true;
  EXPECT_EQ(settle(), "123");
  create("-----", 3);
  stop_for_long(2);
  node(3).fenced = true;
  EXPECT_TRUE(settle().starts_with("123"));
}

TEST_F(Voters, FiveShrinkToThreeAndGrowBack) {
  create("-----", 5);
  stop_for_long(2);
  EXPECT_EQ(settle(), "12345");
  stop_for_long(3);
  EXPECT_EQ(settle(), "145");
  node(2).fenced = false;
  EXPECT_EQ(settle(), "145");
  node(3).fenced = false;
  EXPECT_EQ(settle(), "12345");
}

TEST_F(Voters, AZoneThatReturnsGetsItsVoteBack) {
  create("abca", 3);
  stop_for_long(3);
  EXPECT_EQ(settle(), "124");
  node(3).fenced = false;
  EXPECT_EQ(settle(), "123");
}

TEST_F(Voters, OnlyAnUninterruptedAbsenceCounts) {
  create("----", 3);
  AbsentVoters watch;
  const auto absent_at = [&](int second) {
    return watch.update(state_, members_,
                        std::chrono::steady_clock::time_point(std::chrono::seconds(second)));
  };
  state_.nodes.erase(metadata::NodeId(3));  // A seed that never started.
  node(2).fenced = node(4).fenced = true;
  EXPECT_TRUE(absent_at(0).empty());
  node(2).fenced = false;
  EXPECT_TRUE(absent_at(19).empty());
  node(2).fenced = true;
  EXPECT_EQ(absent_at(20), std::set{raft::NodeId(3)});
  EXPECT_EQ(absent_at(40), (std::set{raft::NodeId(2), raft::NodeId(3)}));
}

}  // namespace
}  // namespace lynxdb::cluster
