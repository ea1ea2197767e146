// Seeds found one group, and never a second one; whoever cannot belong hears why.
#include "cluster/membership/forming.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::cluster {
namespace {

using Kind = FormingDecision::Kind;

Introduction node(std::uint64_t number, std::string cluster_id = "") {
  Introduction introduction;
  introduction.node_name = "node-" + std::to_string(number);
  introduction.incarnation = number;
  introduction.cluster_id = std::move(cluster_id);
  introduction.in_group = !introduction.cluster_id.empty();
  introduction.seeds_hash = 7;
  return introduction;
}

std::vector<SeedAnswer> answers(std::vector<std::optional<Introduction>> introductions) {
  std::vector<SeedAnswer> answers;
  for (auto& introduction : introductions) {
    answers.push_back({"seed-" + std::to_string(answers.size() + 1), std::move(introduction)});
  }
  return answers;
}

TEST(Forming, AMajorityOfEmptySeedsFoundsAGroupOfAllSeeds) {
  const auto decision = *decide_forming(node(1), answers({node(1), node(2), std::nullopt}));
  EXPECT_EQ(decision.kind, Kind::kFound);
  EXPECT_EQ(decision.founder, raft::NodeId(1));
  ASSERT_EQ(decision.founders.voters.size(), 3U);
  const auto other = *decide_forming(node(2), answers({node(1), node(2), std::nullopt}));
  EXPECT_EQ(other.founders, decision.founders);
  EXPECT_EQ(other.founder, raft::NodeId(2));
}

TEST(Forming, ASeedAloneWaitsAndSaysForWhat) {
  const auto decision = *decide_forming(node(1), answers({node(1), std::nullopt, std::nullopt}));
  EXPECT_EQ(decision.kind, Kind::kWait);
  EXPECT_EQ(
      decision.why,
      "waiting for seeds: 1 of 3 can be reached, 2 are needed; no answer from seed-2, seed-3");
}

TEST(Forming, ANodeThatIsTooOldForItsClusterSaysSoAndStaysAway) {
  Introduction member = node(2, "c");
  member.feature_level = base::kNewestFeatureLevel;
  EXPECT_TRUE(decide_forming(node(1), answers({node(1), member, std::nullopt})));
  Introduction old = node(1);
  old.knows_level = base::kFloorFeatureLevel;
  const auto decision = decide_forming(old, answers({old, member, std::nullopt}));
  ASSERT_FALSE(decision);
  EXPECT_EQ(decision.error().code, ErrorCode::kTooNew) << decision.error().message;
}

// A node of cluster "c" that knows levels up to `known`, and sees the cluster at `level`.
Introduction release(std::uint64_t number, std::uint32_t known, std::uint32_t level) {
  Introduction introduction = node(number, "c");
  introduction.knows_level = base::FeatureLevel(known);
  introduction.feature_level = base::FeatureLevel(level);
  return introduction;
}

TEST(Forming, ANewNodeDoesNotJoinAClusterBelowTheFloorThatOlderNodesRun) {
  for (const std::uint32_t known : {9U, 10U}) {
    const auto decision = decide_forming(node(1), answers({node(1), release(2, known, 9)}));
    ASSERT_FALSE(decision);
    EXPECT_THAT(
        decision.error().message,
        ::testing::HasSubstr(known == 9 ? "'node-2' at seed-2 runs a release before 0.11.0"
                                        : "runs 0.11.0, and the cluster is at feature level 9"));
    EXPECT_THAT(decision.error().suggestion, ::testing::HasSubstr("stop all nodes"));
    EXPECT_THAT(decision.error().suggestion,
                ::testing::HasSubstr(known == 9 ? "upgrade all nodes"
                                                : "without cluster.feature_level_max"));
  }
}

TEST(Forming, OnlyTheLatestReleaseMayHelpToFoundACluster) {
  EXPECT_TRUE(check_no_older_node(node(1), true, answers({release(2, 10, 1)})));
  EXPECT_FALSE(check_no_older_node(node(1), true, answers({release(2, 9, 1)})));
  EXPECT_FALSE(check_no_older_node(node(1), false, answers({release(2, 10, 1)})));
}

TEST(Forming, AnOlderNodeStopsNobodyOnceAnyNodeHasSeenTheFloor) {
  const Introduction behind = release(1, 11, 9);
  const Introduction older = release(2, 9, 9);
  EXPECT_FALSE(check_no_older_node(behind, false, answers({older, std::nullopt})));
  EXPECT_TRUE(check_no_older_node(behind, false, answers({older, release(3, 10, 10)})));
  EXPECT_TRUE(check_no_older_node(release(1, 11, 10), false, answers({older})));
}

TEST(Forming, NodesOfAnotherClusterSayNothingAboutTheLevel) {
  Introduction stranger = release(3, 9, 9);
  stranger.cluster_id = "other";
  EXPECT_TRUE(check_no_older_node(release(1, 11, 9), false, answers({stranger})));
  stranger.knows_level = stranger.feature_level = base::kNewestFeatureLevel;
  EXPECT_FALSE(
      check_no_older_node(release(1, 11, 9), false, answers({release(2, 9, 9), stranger})));
}

TEST(Forming, AnotherFounderThatHasBegunIsNoReasonToWait) {
  Introduction begun = node(2);
  begun.in_group = true;
  const auto decision = *decide_forming(node(1), answers({node(1), begun, std::nullopt}));
  EXPECT_EQ(decision.kind, Kind::kFound);
}

TEST(Forming, ASeedThatHearsOfAClusterJoinsItHoweverManyOthersAreEmpty) {
  const auto decision = *decide_forming(node(1), answers({node(1), node(2), node(3, "c")}));
  EXPECT_EQ(decision.kind, Kind::kJoin);
  EXPECT_EQ(decision.contacts, std::vector<std::string>{"seed-3"});
  EXPECT_EQ(decision.cluster_id, "c");
  EXPECT_EQ(decision.founder, raft::NodeId(1));
}

TEST(Forming, APlaceInAnotherListOfSeedsIsNoFounders) {
  Introduction member = node(3, "c");
  member.seeds_hash = 8;
  const auto decision = *decide_forming(node(1), answers({node(1), std::nullopt, member}));
  EXPECT_EQ(decision.kind, Kind::kJoin);
  EXPECT_EQ(decision.founder, raft::kNobody);
}

TEST(Forming, OneThatIsNoSeedNeverFounds) {
  const auto waits = *decide_forming(node(4), answers({node(1), node(2), node(3)}));
  EXPECT_EQ(waits.kind, Kind::kWait);
  const auto joins = *decide_forming(node(4), answers({node(1, "c"), node(2), node(3)}));
  EXPECT_EQ(joins.kind, Kind::kJoin);
  EXPECT_EQ(joins.founder, raft::kNobody);
}

TEST(Forming, OneThatBelongedToAClusterNeverFoundsAnother) {
  const auto decision = *decide_forming(node(1, "c"), answers({node(1, "c"), node(2), node(3)}));
  EXPECT_EQ(decision.kind, Kind::kWait);
}

TEST(Forming, TwoNodesOfOneNameAreAnError) {
  Introduction twin = node(2);
  twin.node_name = "node-1";
  const auto decision = decide_forming(node(1), answers({node(1), twin, node(3)}));
  ASSERT_FALSE(decision);
  EXPECT_EQ(decision.error().message, "the node at seed-2 is named 'node-1', too");
}

TEST(Forming, ACopyOfTheDataDirectoryThatRunsIsAnError) {
  Introduction own = node(1);
  own.process_id = 5;
  Introduction copy = own;
  EXPECT_TRUE(decide_forming(own, answers({own, node(2)})));
  copy.process_id = 6;
  const auto decision = decide_forming(own, answers({copy, node(2)}));
  ASSERT_FALSE(decision);
  EXPECT_NE(decision.error().message.find("at seed-1 runs with a copy"), std::string::npos);
  copy.process_id = 0;  // Of a version that does not say it.
  EXPECT_TRUE(decide_forming(own, answers({copy, node(2)})));
}

TEST(Forming, AnotherClusterIsAnError) {
  const auto decision =
      decide_forming(node(1, "mine"), answers({node(1, "mine"), node(2, "theirs")}));
  ASSERT_FALSE(decision);
  EXPECT_NE(decision.error().message.find("theirs"), std::string::npos);
}

TEST(Forming, OtherSeedsAreAnErrorWhileNothingIsFounded) {
  Introduction other = node(2);
  other.seeds_hash = 8;
  EXPECT_FALSE(decide_forming(node(1), answers({node(1), other})));
  other.cluster_id = "c";  // A node that joins may know of fewer.
  EXPECT_TRUE(decide_forming(node(1), answers({node(1), other})));
}

}  // namespace
}  // namespace lynxdb::cluster
