// A group without a leader says which voters it lacks, and advises recovery only when it may help.
#include "cluster/membership/quorum.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

namespace lynxdb::cluster {
namespace {

std::optional<Error> problem_of_voters(VoterState b, VoterState c) {
  return quorum_problem(std::vector<VoterStatus>{{"a", VoterState::kReady}, {"b", b}, {"c", c}});
}

TEST(Quorum, HasNothingToAddWhileAnElectionIsPossibleOrNodesAreMerelyDown) {
  EXPECT_FALSE(problem_of_voters(VoterState::kReady, VoterState::kEmptied));
  EXPECT_FALSE(problem_of_voters(VoterState::kSilent, VoterState::kSilent));
  EXPECT_FALSE(problem_of_voters(VoterState::kInDoubt, VoterState::kInDoubt));
}

TEST(Quorum, AdvisesRecoveryAloneWhenTheMajorityIsGoneForGood) {
  for (const VoterState other : {VoterState::kEmptied, VoterState::kInDoubt}) {
    const auto problem = problem_of_voters(other, VoterState::kEmptied);
    ASSERT_TRUE(problem);
    EXPECT_THAT(problem->suggestion,
                ::testing::StartsWith("stop this node and run `lynxdb cluster recover"));
  }
}

TEST(Quorum, AdvisesStartingASilentVoterFirst) {
  for (const VoterState other : {VoterState::kEmptied, VoterState::kInDoubt}) {
    const auto problem = problem_of_voters(other, VoterState::kSilent);
    ASSERT_TRUE(problem);
    EXPECT_THAT(problem->suggestion, ::testing::StartsWith("start c;"));
  }
}

TEST(Quorum, ExplainsWhyAnOnlyVoterDoesNotLead) {
  EXPECT_TRUE(quorum_problem(std::vector<VoterStatus>{{"a", VoterState::kInDoubt}}));
  EXPECT_FALSE(quorum_problem(std::vector<VoterStatus>{{"a", VoterState::kReady}}));
}

TEST(Quorum, ANodeThatIsStillStartingIsNotTakenForEmptied) {
  Introduction answer;
  answer.cluster_id = "ours";
  EXPECT_EQ(voter_state(answer, "ours"), VoterState::kSilent);
  answer.in_group = true;
  EXPECT_EQ(voter_state(answer, "ours"), VoterState::kReady);
  EXPECT_EQ(voter_state(answer, "another"), VoterState::kEmptied);
}

}  // namespace
}  // namespace lynxdb::cluster
