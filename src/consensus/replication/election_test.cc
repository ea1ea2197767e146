// After all complete replicas have restarted, the leader is chosen by comparing logs, and only when
// enough of them are there.
#include "consensus/replication/election.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>

#include "consensus/replication/testing.h"

namespace lynxdb::replication::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using Outcome = ElectionResult::Outcome;

LogSummary log_to(Offset end, const std::vector<EpochStart>& epochs = {{2, 0}}) {
  return {.end = end, .epochs = EpochHistory(epochs)};
}

class Election : public ::testing::Test {
 protected:
  Election() { cluster_.raise_level(); }

  ElectionResult compare(const LogSummaries& logs, bool is_overdue = false) const {
    return compare_logs(cluster_.state(), kPartition, logs, is_overdue);
  }
  // Nodes 2 and 3 commit without node 1, and then stop.
  void leave_node_1_behind() {
    cluster_.fence(1);
    cluster_.set_isr({2, 3});
    for (const std::uint32_t id : {2U, 3U}) cluster_.fence(id);
    cluster_.restart(1);
  }

  Cluster cluster_;
};

TEST(ElectionOrder, TheDamagedLogNeverLeadsWhoeverRegistersWhen) {
  std::array<std::uint32_t, 3> order{1, 2, 3};
  do {
    for (const std::uint32_t damaged : order) {
      Cluster cluster;
      cluster.raise_level();
      LogSummaries logs;
      for (const std::uint32_t id : order) {
        cluster.restart(id);
        logs[node(id)] = log_to(id == damaged ? 5 : 10);
        // Until the last one is back, the leader on record is a process that has died.
        EXPECT_FALSE(cluster.row().copies.leader && logs.contains(*cluster.row().copies.leader));
      }
      const ElectionResult result = compare_logs(cluster.state(), kPartition, logs, false);
      ASSERT_EQ(result.outcome, Outcome::kElected);
      EXPECT_NE(result.best, node(damaged));
    }
  } while (std::ranges::next_permutation(order).found);
}

TEST_F(Election, TwoWitnessesAreEnoughOnceTheThirdHasHadItsTime) {
  cluster_.fence(3);
  for (const std::uint32_t id : {1U, 2U}) cluster_.restart(id);
  const LogSummaries logs{{node(1), log_to(5)}, {node(2), log_to(10)}};
  EXPECT_EQ(compare(logs).outcome, Outcome::kPrefersToWait);
  EXPECT_THAT(compare(logs).awaited, ElementsAre(node(3)));
  EXPECT_EQ(compare(logs, true).outcome, Outcome::kElected);
  cluster_.apply(
      metadata::ElectLeaders{{election_of(cluster_.state(), kPartition, logs, node(2))}});
  const metadata::Replication& copies = cluster_.row().copies;
  EXPECT_EQ(copies.leader, node(2));
  EXPECT_THAT(copies.restarted, ElementsAre(node(1)));
  EXPECT_THAT(copies.elr, IsEmpty());
  EXPECT_EQ(copies.forks.at(node(3)),
            (metadata::LogFork{cluster_.row().leader_epoch, 10, false, {{0, 2}}}));
}

TEST_F(Election, AfterAPowerLossAnAbsentWitnessKeepsItsWholeTail) {
  cluster_.fence(3);
  for (const std::uint32_t id : {1U, 2U}) cluster_.restart(id);
  LogSummaries logs{{node(1), log_to(5)}, {node(2), log_to(5)}};
  logs[node(1)].end_in_doubt = true;
  cluster_.apply(
      metadata::ElectLeaders{{election_of(cluster_.state(), kPartition, logs, node(2))}});
  EXPECT_TRUE(cluster_.row().copies.forks.at(node(3)).is_loss);
  EXPECT_THAT(cluster_.row().copies.restarted, ElementsAre(node(1)));
}

TEST_F(Election, OneWitnessOfTwoIsNotEnough) {
  leave_node_1_behind();
  cluster_.restart(2);
  const ElectionResult result = compare({{node(1), log_to(5)}, {node(2), log_to(5)}}, true);
  EXPECT_EQ(result.outcome, Outcome::kNeedsReplicas);
  EXPECT_THAT(result.awaited, ElementsAre(node(3)));
}

TEST_F(Election, NobodyWaitsForAReplicaThatWasBehind) {
  leave_node_1_behind();
  cluster_.fence(1);
  for (const std::uint32_t id : {2U, 3U}) cluster_.restart(id);
  EXPECT_EQ(compare({{node(2), log_to(5)}, {node(3), log_to(5)}}).outcome, Outcome::kElected);
}

TEST_F(Election, ReplicasThatKnowOfTheirDamageDoNotCount) {
  cluster_.fence(3);
  for (const std::uint32_t id : {1U, 2U}) cluster_.restart(id, false);
  LogSummaries logs{{node(1), log_to(0, {})}, {node(2), log_to(0, {})}};
  EXPECT_EQ(compare(logs, true).outcome, Outcome::kNeedsReplicas);
  cluster_.restart(3);
  logs[node(3)] = log_to(10);
  EXPECT_EQ(compare(logs).outcome, Outcome::kElected);
  EXPECT_EQ(compare(logs).best, node(3));
}

TEST_F(Election, AReplicaThatWasBehindWinsOnlyByHoldingAllThatTheWitnessesHold) {
  leave_node_1_behind();
  for (const std::uint32_t id : {2U, 3U}) cluster_.restart(id);
  LogSummaries logs{{node(1), log_to(9)}, {node(2), log_to(6)}, {node(3), log_to(4)}};
  EXPECT_EQ(compare(logs).best, node(1));
  logs[node(1)] = log_to(9, {{2, 0}, {3, 5}});
  EXPECT_EQ(compare(logs).best, node(2));
}

TEST_F(Election, ALogThatIsKnownToBeShortNeedsAnOperator) {
  for (const std::uint32_t id : {1U, 2U, 3U}) cluster_.restart(id, false);
  LogSummaries logs{{node(1), log_to(4)}, {node(2), log_to(6)}, {node(3), log_to(5)}};
  EXPECT_EQ(compare(logs).outcome, Outcome::kElected);
  logs[node(1)].known_committed = 10;
  EXPECT_EQ(compare(logs, true).outcome, Outcome::kLogsAreShort);
  EXPECT_EQ(compare(logs).missing_events, 4U);
  cluster_.flush(0, 10);
  EXPECT_EQ(compare(logs).outcome, Outcome::kElected);
}

TEST_F(Election, ADeposedLeadersTailDoesNotStandInForLostEvents) {
  leave_node_1_behind();
  for (const std::uint32_t id : {2U, 3U}) cluster_.restart(id, false);
  LogSummaries logs{{node(1), log_to(34)}, {node(2), log_to(5)}, {node(3), log_to(0, {})}};
  logs[node(3)].known_committed = 23;
  logs[node(3)].lost_epoch = {4, 9};
  EXPECT_EQ(compare(logs).outcome, Outcome::kLogsAreShort);
  EXPECT_EQ(compare(logs).best, node(2));
  EXPECT_EQ(compare(logs).missing_events, 18U);

  logs[node(1)] = log_to(9);
  EXPECT_EQ(compare(logs).best, node(1));

  logs[node(1)] = log_to(34);
  cluster_.flush(0, 23);
  EXPECT_EQ(compare(logs).outcome, Outcome::kElected);
  EXPECT_EQ(compare(logs).best, node(2));
}

TEST_F(Election, AWitnessThatWentBackToAReplacedTailDoesNotLead) {
  for (const std::uint32_t id : {1U, 2U}) cluster_.restart(id);
  cluster_.restart(3, false);
  LogSummaries logs{{node(1), log_to(34)}, {node(2), log_to(9)}, {node(3), log_to(0, {})}};
  EXPECT_EQ(compare(logs).best, node(1));
  logs[node(3)].known_committed = 23;
  logs[node(3)].lost_epoch = {4, 9};
  EXPECT_EQ(compare(logs).best, node(2));
  EXPECT_EQ(compare(logs).outcome, Outcome::kLogsAreShort);
  EXPECT_EQ(compare(logs).missing_events, 14U);
  EXPECT_EQ(missing_events(cluster_.row(), logs, node(1)), 14U);
}

// The checkpoints of 0.10.0 do not say where their epoch began.
TEST_F(Election, NeedsAnOperatorIfEveryLogMayBeSuperseded) {
  leave_node_1_behind();
  for (const std::uint32_t id : {2U, 3U}) cluster_.restart(id, false);
  LogSummaries logs{{node(1), log_to(34)}, {node(2), log_to(5)}, {node(3), log_to(7)}};
  logs[node(3)].known_committed = 23;
  logs[node(3)].lost_epoch = {4, 0};
  EXPECT_EQ(compare(logs).outcome, Outcome::kLogsAreShort);
}

TEST_F(Election, ASupersededLogDoesNotWinTheNextElectionEither) {
  cluster_.flush(0, 23);
  leave_node_1_behind();
  for (const std::uint32_t id : {2U, 3U}) cluster_.restart(id, false);
  LogSummaries logs{{node(1), log_to(34)}, {node(2), log_to(5)}, {node(3), log_to(0, {})}};
  logs[node(3)].known_committed = 23;
  logs[node(3)].lost_epoch = {4, 9};
  cluster_.apply(
      metadata::ElectLeaders{{election_of(cluster_.state(), kPartition, logs, node(2))}});
  logs[node(2)] = log_to(23, {{cluster_.row().leader_epoch, 23}});
  logs[node(3)] = log_to(23, {});
  cluster_.set_isr({2, 3});
  for (const std::uint32_t id : {1U, 2U, 3U}) cluster_.restart(id);
  EXPECT_EQ(compare(logs).best, node(2));
}

TEST_F(Election, RecordsThatAReplicaLostAfterItsForkCountAsMissing) {
  cluster_.fence(3);
  for (const std::uint32_t id : {1U, 2U}) cluster_.restart(id);
  LogSummaries logs{{node(1), log_to(5)}, {node(2), log_to(5)}};
  cluster_.apply(
      metadata::ElectLeaders{{election_of(cluster_.state(), kPartition, logs, node(2))}});
  logs[node(3)] = {.known_committed = 23, .lost_epoch = {cluster_.row().leader_epoch, 5}};
  EXPECT_EQ(missing_events(cluster_.row(), logs, node(2)), 18U);
  logs[node(3)].lost_epoch = {2, 0};
  EXPECT_EQ(missing_events(cluster_.row(), logs, node(2)), 0U);
}

TEST_F(Election, RecordsThatWereGivenUpSupersedeNothing) {
  for (const std::uint32_t id : {3U, 2U, 1U}) cluster_.fence(id);
  cluster_.restart(1);
  auto accepted = election_of(cluster_.state(), kPartition, {{node(1), log_to(34)}}, node(1));
  accepted.accepts_loss = true;
  cluster_.apply(metadata::ElectLeaders{{accepted}});
  cluster_.restart(2);
  cluster_.set_isr({1, 2});
  for (const std::uint32_t id : {1U, 2U, 3U}) cluster_.restart(id);
  LogSummaries logs{{node(1), log_to(0, {})}, {node(2), log_to(34)}, {node(3), log_to(9)}};
  logs[node(3)].known_committed = 23;
  logs[node(3)].lost_epoch = {3, 9};
  EXPECT_EQ(compare(logs).outcome, Outcome::kElected);
  EXPECT_EQ(compare(logs).best, node(2));
}

TEST_F(Election, EmptyDisksInPlaceOfAllWitnessesNeedAnOperator) {
  leave_node_1_behind();
  for (const std::uint32_t id : {2U, 3U}) {
    metadata::RegisterNode wiped = registration(id, cluster_.epoch_of(id));
    wiped.incarnation = 2;
    cluster_.apply(wiped);
  }
  EXPECT_EQ(compare({{node(1), log_to(5)}}, true).outcome, Outcome::kNoWitnessIsLeft);
}

TEST(ElectionOfANewPartition, NeedsNoWitnessIfItsFirstReplicasWereFenced) {
  metadata::State state;
  for (const metadata::Command& command :
       std::vector<metadata::Command>{metadata::CreateCluster{"c", 1, 1, 1}, registration(1, 0),
                                      metadata::AssignReplicas{kPartition, 1, {node(1)}}})
    state = metadata::apply_command(state, command).value();
  ASSERT_FALSE(state.partitions.at(kPartition).copies.leader);

  const ElectionResult absent = compare_logs(state, kPartition, {}, true);
  EXPECT_EQ(absent.outcome, Outcome::kNeedsReplicas);
  EXPECT_THAT(absent.awaited, ElementsAre(node(1)));
  const ElectionResult present = compare_logs(state, kPartition, {{node(1), log_to(0, {})}}, false);
  EXPECT_EQ(present.outcome, Outcome::kElected);
  EXPECT_EQ(present.best, node(1));
}

TEST_F(Election, AnAbandonedHistoryDoesNotComeBack) {
  cluster_.fence(3);
  for (const std::uint32_t id : {1U, 2U}) cluster_.restart(id);
  LogSummaries logs{{node(1), log_to(5)}, {node(2), log_to(5)}};
  cluster_.apply(
      metadata::ElectLeaders{{election_of(cluster_.state(), kPartition, logs, node(2))}});
  for (const std::uint32_t id : {1U, 2U, 3U}) cluster_.restart(id);
  logs[node(3)] = log_to(10);
  logs[node(3)].known_committed = 10;
  EXPECT_EQ(compare(logs).outcome, Outcome::kElected);
  EXPECT_NE(compare(logs).best, node(3));
}

TEST_F(Election, IsRefusedIfTheWinnerHasRestartedSince) {
  leave_node_1_behind();
  const metadata::ElectLeaders command{
      {election_of(cluster_.state(), kPartition, {{node(1), log_to(5)}}, node(1))}};
  EXPECT_TRUE(apply_command(cluster_.state(), command));
  cluster_.restart(1);
  EXPECT_FALSE(apply_command(cluster_.state(), command));
}

TEST_F(Election, ItsStateAndCommandsSurviveEncoding) {
  cluster_.fence(3);
  for (const std::uint32_t id : {1U, 2U}) cluster_.restart(id);
  const LogSummaries logs{{node(1), log_to(5)}, {node(2), log_to(5)}};
  std::string bytes;
  encode(metadata::ElectLeaders{{election_of(cluster_.state(), kPartition, logs, node(2))}}, bytes);
  cluster_.apply(metadata::decode_command(bytes).value());
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(metadata::decode_command(bytes.substr(0, size)));
  bytes.clear();
  encode(cluster_.state(), bytes);
  const metadata::Replication copies =
      metadata::decode_state(bytes).value().partitions.at(kPartition).copies;
  EXPECT_EQ(copies, cluster_.row().copies);
  EXPECT_THAT(copies.restarted, ElementsAre(node(1)));
  EXPECT_EQ(copies.forks.size(), 1U);
}

// Below feature level 9, a power loss on all nodes left only `last_complete`.
TEST(ElectionAfterAMigration, NeedsAllReplicasIfAPowerLossLeftNoWitness) {
  Cluster cluster;
  for (const std::uint32_t id : {1U, 2U, 3U}) cluster.restart(id, false);
  ASSERT_EQ(cluster.row().copies.last_complete, node(3));
  cluster.raise_level();
  LogSummaries logs{{node(2), log_to(12)}, {node(3), log_to(20, {{1, 0}})}};
  EXPECT_EQ(compare_logs(cluster.state(), kPartition, logs, true).outcome, Outcome::kNeedsReplicas);
  logs[node(1)] = log_to(10);
  const ElectionResult result = compare_logs(cluster.state(), kPartition, logs, false);
  EXPECT_EQ(result.outcome, Outcome::kElected);
  EXPECT_EQ(result.best, node(2));
}

}  // namespace
}  // namespace lynxdb::replication::testing
