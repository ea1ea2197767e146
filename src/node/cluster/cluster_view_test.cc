// What a node says of its cluster is what it sees, not what all agreed on before it lost touch.
#include "node/cluster/cluster_view.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "consensus/metadata/command.h"
#include "node/cluster/cluster_problems.h"
#include "node/cluster/fault_tolerance.h"

namespace lynxdb::node {
namespace {

using metadata::NodeId;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// Four partitions with copies on all nodes; node-1 looks.
class ClusterViewTest : public ::testing::Test {
 protected:
  void create(std::uint32_t nodes) {
    apply(metadata::CreateCluster{"c", 4, 3, 2});
    std::vector<NodeId> all;
    for (std::uint32_t i = 1; i <= nodes; ++i) {
      metadata::RegisterNode command;
      command.name = "node-" + std::to_string(i);
      command.roles = metadata::kAllRoles;
      command.cluster_address = "host-" + std::to_string(i) + ":9400";
      command.log_is_whole = true;
      command.raft_id = i;
      apply(command);
      apply(metadata::UnfenceNode{NodeId(i), 1});
      all.emplace_back(i);
    }
    for (std::uint32_t i = 0; i < 4; ++i) {
      const metadata::PartitionId id(i);
      apply(metadata::AssignReplicas{id, state_.partitions.at(id).partition_epoch, all});
      const auto& partition = state_.partitions.at(id);
      std::vector<metadata::ChangeIsr::Member> isr;
      for (const NodeId node : all) isr.push_back({node, 1});
      if (partition.copies.isr.size() < all.size())
        apply(metadata::ChangeIsr{id, partition.leader_epoch, partition.partition_epoch, isr});
    }
  }

  void apply(const metadata::Command& command) {
    auto next = metadata::apply_command(state_, command);
    ASSERT_TRUE(next) << next.error().message;
    state_ = *std::move(next);
  }

  static Contact silent_since(std::int64_t heard_ms) {
    return {.heard_ms = heard_ms, .missed_ms = heard_ms + 1000, .is_silent = true, .trouble = {}};
  }
  static Contact heard() { return {.heard_ms = 99'000, .missed_ms = {}, .trouble = {}}; }
  static storage::Trouble full() {
    return {storage::kDiskFull, {ErrorCode::kOverloaded, "the disk is 87 % full", "free some"}};
  }
  std::vector<std::string> causes() const {
    std::vector<std::string> causes;
    for (const auto& problem : find_problems(view_)) causes.push_back(problem.cause);
    return causes;
  }
  std::string summary() const {
    return summary_of(find_problems(view_), effect_of(view_, count_partitions(view_)));
  }

  metadata::State state_;
  ClusterView view_{.state = state_,
                    .own_name = "node-1",
                    .has_lease = true,
                    .trouble = {},
                    .contacts = {},
                    .seeds = {"host-1:9400", "host-2:9400", "host-3:9400"},
                    .now_ms = 100'000,
                    .wall_ns = 1'700'000'000'000'000'000};
};

TEST_F(ClusterViewTest, NothingIsWrongWithAWholeCluster) {
  create(3);
  view_.contacts[NodeId(2)] = heard();
  EXPECT_THAT(find_problems(view_), IsEmpty());
  EXPECT_EQ(summary(), "");
  const PartitionCounts counts = count_partitions(view_);
  EXPECT_EQ(counts.leaderless + counts.under_min_isr + counts.under_replicated, 0U);
}

TEST_F(ClusterViewTest, TheLastOfThreeNamesTheOthersThoughAllWereWellWhenItLostTouch) {
  create(3);
  view_.has_lease = false;
  view_.contacts[NodeId(2)] = silent_since(40'000);
  view_.contacts[NodeId(3)] = silent_since(41'000);
  EXPECT_THAT(causes(), ElementsAre("silent", "silent", "cut_off"));
  EXPECT_THAT(summary(), HasSubstr("node-2 has not been heard from since 2023-11-14T22:12:20Z; "
                                   "node-3 has not been heard from since 2023-11-14T22:12:21Z"));
  EXPECT_THAT(summary(), HasSubstr("no events are accepted"));
  EXPECT_THAT(summary(), HasSubstr("first: start n"));
  const PartitionCounts counts = count_partitions(view_);
  EXPECT_EQ(counts.leaderless, 4U);
  EXPECT_EQ(counts.under_min_isr, 4U);
}

TEST_F(ClusterViewTest, WithOneOfThreeGoneEventsAreTakenUntilTheNext) {
  create(3);
  apply(metadata::FenceNode{NodeId(3), 1});
  view_.contacts[NodeId(3)] = silent_since(40'000);
  EXPECT_THAT(causes(), ElementsAre("silent"));
  EXPECT_THAT(summary(), HasSubstr("the cluster accepts events until one more node is lost"));
  // Its process may hang.
  EXPECT_THAT(summary(),
              HasSubstr("first: start node-3; if it is running, check the network between "
                        "the nodes, then restart it"));
}

TEST_F(ClusterViewTest, AClusterOfThreeCopiesThatTwoNodesJoinedLacksTheThird) {
  create(2);
  EXPECT_THAT(causes(), ElementsAre("too_few_nodes"));
  EXPECT_THAT(summary(), HasSubstr("3 replicas, but the cluster has 2 nodes"));
  EXPECT_THAT(summary(), HasSubstr("first: start the node at host-3:9400"));
  EXPECT_EQ(count_partitions(view_).under_replicated, 4U);
  // Where nodes go by other names than the seeds, nobody knows which is missing.
  view_.seeds = {"a:9400", "b:9400", "c:9400"};
  EXPECT_THAT(summary(), HasSubstr("first: start another node"));
}

TEST_F(ClusterViewTest, ANodeWithoutRoomIsNamedWithItsCause) {
  create(3);
  view_.contacts[NodeId(2)] = {.heard_ms = 99'000, .missed_ms = {}, .trouble = full()};
  EXPECT_THAT(causes(), ElementsAre("disk_full"));
  EXPECT_THAT(summary(), HasSubstr("node-2 is not accepting events (the disk is 87 % full): "));
  const bool leads = std::ranges::any_of(
      state_.partitions, [](const auto& entry) { return entry.second.copies.leader == NodeId(2); });
  EXPECT_EQ(count_partitions(view_).refusing > 0, leads);
  view_.trouble = full();
  EXPECT_THAT(causes(), ElementsAre("disk_full", "disk_full"));
}

TEST_F(ClusterViewTest, WhenNobodyLeadsTheMetadataAllLeadersStop) {
  create(3);
  view_.has_lease = view_.is_metadata_led = false;
  for (const NodeId other : {NodeId(2), NodeId(3)}) view_.contacts[other] = heard();
  view_.metadata_problem = {ErrorCode::kUnavailable, "etcd at e:2379: no answer", "start etcd"};
  EXPECT_THAT(causes(), ElementsAre("cut_off"));
  EXPECT_EQ(summary(),
            "there is no metadata leader (etcd at e:2379: no answer): no events are accepted, and "
            "queries are answered with partial_results only; first: start etcd");
  EXPECT_EQ(count_partitions(view_).leaderless, 4U);
}

TEST_F(ClusterViewTest, WhoHasJustLostTheMetadataDoesNotSayThatAllIsWell) {
  create(3);
  for (const NodeId other : {NodeId(2), NodeId(3)}) view_.contacts[other] = heard();
  view_.metadata_problem = {ErrorCode::kUnavailable, "1 of 3 can be reached"};
  EXPECT_EQ(summary(),
            "this node cannot reach the metadata (1 of 3 can be reached): events may wait, and are "
            "refused within seconds unless this ends; first: check the network between the nodes");
  view_.has_lease = false;
  for (const NodeId other : {NodeId(2), NodeId(3)}) view_.contacts[other] = silent_since(40'000);
  EXPECT_THAT(summary(), Not(HasSubstr("the others continue without it")));
}

TEST_F(ClusterViewTest, OthersGoOnWithoutANodeThatDoesNotReachTheMetadata) {
  create(3);
  view_.has_lease = false;
  view_.metadata_problem = {ErrorCode::kUnavailable, "etcd at e:2379: no answer", "start etcd"};
  for (const NodeId other : {NodeId(2), NodeId(3)}) view_.contacts[other] = heard();
  EXPECT_EQ(summary(),
            "this node cannot reach the metadata, and the others continue without it (etcd at "
            "e:2379: no answer): the cluster accepts events until one more node is lost; first: "
            "start etcd");
}

TEST_F(ClusterViewTest, ANodeWhoseLogFailsStopsOnlyWhatItLeads) {
  create(3);
  view_.has_lease = false;
  view_.trouble = {storage::kLogFails, {ErrorCode::kIo, "no space left on device"}};
  for (const NodeId other : {NodeId(2), NodeId(3)}) view_.contacts[other] = heard();
  const auto led = std::ranges::count_if(
      state_.partitions, [](const auto& entry) { return entry.second.copies.leader == NodeId(1); });
  EXPECT_EQ(count_partitions(view_).leaderless, static_cast<std::size_t>(led));
  EXPECT_THAT(causes(), ElementsAre("log_fails"));
  EXPECT_THAT(summary(),
              HasSubstr(" of 4 partitions are not accepting events, and queries are answered with "
                        "partial_results only; first: check the disk of node-1"));
}

TEST_F(ClusterViewTest, WithTooFewCopiesQueriesAreAnsweredOnlyByLeadersThatKnowTheEndOfTheirLog) {
  create(3);
  for (const NodeId dead : {NodeId(2), NodeId(3)}) {
    apply(metadata::FenceNode{dead, 1});
    view_.contacts[dead] = silent_since(40'000);
  }
  EXPECT_THAT(summary(), HasSubstr("no events are accepted; queries are answered; first"));
  EXPECT_EQ(count_partitions(view_).stopped, 4U);
  view_.unsure_partitions = {metadata::PartitionId(2)};
  EXPECT_THAT(summary(),
              HasSubstr("no events are accepted, and queries are answered with partial"));
}

TEST_F(ClusterViewTest, ANodeThatWasRemovedIsNotAskedForAgain) {
  create(3);
  apply(metadata::FenceNode{NodeId(3), 1});
  for (std::uint32_t i = 0; i < 4; ++i) {
    const metadata::PartitionId id(i);
    apply(metadata::AssignReplicas{
        id, state_.partitions.at(id).partition_epoch, {NodeId(1), NodeId(2)}});
  }
  apply(metadata::RemoveNode{NodeId(3)});
  EXPECT_THAT(causes(), ElementsAre("too_few_nodes"));
  EXPECT_THAT(summary(), Not(HasSubstr("host-3")));
  EXPECT_THAT(summary(), HasSubstr("first: start another node"));
}

TEST_F(ClusterViewTest, ALackOfNodesHoldsUpNoRestart) {
  const auto is_ready = [&] {
    return is_ready_for_restart(view_, find_problems(view_), count_partitions(view_));
  };
  create(2);
  EXPECT_TRUE(is_ready());
  view_.contacts[NodeId(2)] = silent_since(40'000);
  EXPECT_FALSE(is_ready());
}

TEST_F(ClusterViewTest, ARestartWaitsUntilANewNodeVotes) {
  create(3);
  view_.voters = std::set<std::uint64_t>{1, 2};
  EXPECT_FALSE(is_ready_for_restart(view_, find_problems(view_), count_partitions(view_)));
  view_.voters->insert(3);
  EXPECT_TRUE(is_ready_for_restart(view_, find_problems(view_), count_partitions(view_)));
}

TEST_F(ClusterViewTest, RemovedMembersDoNotCountTowardsPromotions) {
  create(3);
  EXPECT_FALSE(has_pending_promotion(view_));  // With etcd, no node votes.
  view_.voters = std::set<std::uint64_t>{1, 2, 9};
  EXPECT_FALSE(has_pending_promotion(view_));
  state_.removed_members = {9};
  EXPECT_TRUE(has_pending_promotion(view_));
  view_.voters = std::set<std::uint64_t>{1};
  state_.removed_members = {3};  // Two members have one voter.
  EXPECT_FALSE(has_pending_promotion(view_));
}

TEST_F(ClusterViewTest, LinksArePendingUntilEveryRunningNodeReachesThisOne) {
  create(3);
  ReportsByNode reports;
  reports[NodeId(2)].unreached_nodes = {NodeId(3)};
  EXPECT_FALSE(has_pending_links(view_, reports));
  reports[NodeId(2)].unreached_nodes = {NodeId(1)};
  EXPECT_TRUE(has_pending_links(view_, reports));
  view_.contacts[NodeId(2)] = silent_since(1000);  // Its last report no longer counts.
  EXPECT_FALSE(has_pending_links(view_, reports));
  view_.links.broken[NodeId(3)] = {.fault = cluster::LinkFault::kCut, .is_recovering = true};
  EXPECT_TRUE(has_pending_links(view_, reports));
}

TEST_F(ClusterViewTest, ANodeThatStaysALearnerHoldsUpNoRestart) {
  create(2);
  view_.voters = std::set<std::uint64_t>{1};
  EXPECT_TRUE(is_ready_for_restart(view_, find_problems(view_), count_partitions(view_)));
}

TEST_F(ClusterViewTest, SeedsThatNeverStartedAreReportedIfNoVoterCanBeLost) {
  create(3);
  view_.voters = std::set<std::uint64_t>{1, 2, 3};
  EXPECT_THAT(causes(), IsEmpty());
  view_.voters = std::set<std::uint64_t>{1, 2, 3, 8, 9};
  EXPECT_THAT(summary(), HasSubstr("only 3 of 5 voters"));
  view_.voters = std::set<std::uint64_t>{1, 2, 8};
  EXPECT_THAT(causes(), ElementsAre("missing_voters"));
  EXPECT_THAT(summary(), HasSubstr("first: start the original seeds"));
  EXPECT_TRUE(is_ready_for_restart(view_, find_problems(view_), count_partitions(view_)));
  state_.removed_members.insert(8);
  EXPECT_THAT(causes(), IsEmpty());
}

TEST_F(ClusterViewTest, ACertificateThatKeepsANodeAwayIsNamedInsteadOfItsSilence) {
  create(3);
  view_.contacts[NodeId(2)] = silent_since(40'000);
  view_.certificate_faults["node-2"] = {
      .message = "the certificate of node-2 ran out", .advice = "renew it", .keeps_apart = true};
  EXPECT_THAT(causes(), ElementsAre("certificate"));
  EXPECT_THAT(summary(), HasSubstr("first: renew it"));
  // Its own explains that all others are silent.
  view_.certificate_faults["node-1"] = {.message = "the certificate of node-1 ran out"};
  view_.certificate_faults["node-2"].message.clear();
  EXPECT_THAT(causes(), ElementsAre("certificate"));
}

TEST_F(ClusterViewTest, ANodeWhoseCertificateEndedSaysThatItIsCutOffOnceItIs) {
  create(3);
  for (const NodeId other : {NodeId(2), NodeId(3)}) view_.contacts[other] = heard();
  view_.certificate_faults["node-1"] = {
      .message = "the certificate of node-1 ran out", .advice = "renew it", .since_ns = 1};
  EXPECT_EQ(summary(),
            "the certificate of node-1 ran out, so this node is cut off once its open connections "
            "break: the cluster accepts all events; first: renew it");
  view_.has_lease = view_.is_metadata_led = false;
  view_.metadata_problem = {ErrorCode::kUnavailable, "1 of 3 can be reached"};
  EXPECT_EQ(
      summary(),
      "the certificate of node-1 ran out, so this node cannot communicate with the others, or "
      "serve writes and queries for them: no events are accepted here, and queries are answered "
      "with partial_results only; first: renew it");
}

TEST_F(ClusterViewTest, CertificatesThatEndTogetherAreToldTogether) {
  create(3);
  for (const NodeId other : {NodeId(2), NodeId(3)}) view_.contacts[other] = heard();
  for (const char* node : {"node-1", "node-2", "node-3"})
    view_.certificate_faults[node] = {.message = "it ran out", .advice = "renew", .since_ns = 1};
  EXPECT_THAT(causes(), ElementsAre("certificate", "certificate", "certificate"));
  EXPECT_THAT(summary(), ::testing::StartsWith(
                             "the certificates of node-1, node-2, node-3 expired, so each of"));
  EXPECT_THAT(summary(), HasSubstr("; first: renew the file that cluster.tls.cert_file names on"));
}

TEST_F(ClusterViewTest, AnObjectStoreThatIsAwayIsNamedAndHoldsUpNoRestart) {
  create(3);
  const base::Problem away{
      .cause = "object_store", .message = "no access to bucket logs", .advice = "look at it"};
  view_.own_problems = {away};
  view_.contacts[NodeId(3)] = heard();
  view_.contacts[NodeId(3)].problems = {away};
  EXPECT_THAT(causes(), ElementsAre("object_store", "object_store"));
  EXPECT_EQ(summary(),
            "node-1, node-3: no access to bucket logs: the cluster accepts all events; first: "
            "look at it");
  EXPECT_TRUE(is_ready_for_restart(view_, find_problems(view_), count_partitions(view_)));
}

TEST_F(ClusterViewTest, AnotherNodesProblemNamesItAndMayHoldUpRestarts) {
  create(3);
  view_.contacts[NodeId(2)] = heard();
  view_.contacts[NodeId(2)].problems = {
      {.cause = "slow_disk", .message = "writes take 2 s", .since_ns = 5, .blocks_restart = true}};
  const auto problems = find_problems(view_);
  ASSERT_EQ(problems.size(), 1U);
  EXPECT_EQ(problems[0].node, "node-2");
  EXPECT_EQ(problems[0].message, "node-2: writes take 2 s");
  EXPECT_EQ(problems[0].since_ns, 5);
  EXPECT_FALSE(is_ready_for_restart(view_, problems, count_partitions(view_)));
}

TEST_F(ClusterViewTest, AClusterWideProblemIsShownOnce) {
  create(3);
  for (const std::uint32_t id : {2U, 3U}) {
    view_.contacts[NodeId(id)] = heard();
    view_.contacts[NodeId(id)].problems = {
        {.cause = "stuck", .message = std::to_string(id) + " s", .is_cluster_wide = true}};
  }
  const auto problems = find_problems(view_);
  ASSERT_EQ(problems.size(), 1U);
  EXPECT_EQ(problems[0].node, "");
  EXPECT_EQ(problems[0].message, "2 s");
}

TEST_F(ClusterViewTest, ANodeThatReadsItsLogIsNotCalledDead) {
  create(3);
  apply(metadata::FenceNode{NodeId(3), 1});
  view_.contacts[NodeId(3)] = {
      .heard_ms = 99'000, .missed_ms = {}, .is_starting = true, .trouble = {}};
  EXPECT_THAT(causes(), ElementsAre("starting"));
}

TEST_F(ClusterViewTest, FailuresSurvivedAreLimitedByVotersAndByReplicas) {
  create(4);
  EXPECT_EQ(failures_survived(view_), 2U);  // With etcd.
  view_.voters = std::set<std::uint64_t>{1, 2, 3};
  EXPECT_EQ(failures_survived(view_), 1U);
  apply(metadata::FenceNode{NodeId(2), 1});
  EXPECT_EQ(failures_survived(view_), 0U);
  EXPECT_THAT(summary(), HasSubstr("until one more node is lost"));
  view_.voters = std::set<std::uint64_t>{1, 3, 4};
  EXPECT_EQ(failures_survived(view_), 1U);
  const metadata::PartitionId id(0);
  const auto& partition = state_.partitions.at(id);
  apply(
      metadata::ChangeIsr{id, partition.leader_epoch, partition.partition_epoch, {{NodeId(1), 1}}});
  EXPECT_EQ(failures_survived(view_), 0U);
}

TEST_F(ClusterViewTest, AnOutageIsLastingOnlyIfNoFailoverCanCome) {
  create(3);
  EXPECT_FALSE(lasting_outage(state_, view_.contacts, /*has_metadata=*/false));
  view_.contacts[NodeId(2)] = view_.contacts[NodeId(3)] = silent_since(40'000);
  EXPECT_EQ(lasting_outage(state_, view_.contacts, false), "there is no answer from 2 of 3 nodes");
  apply(metadata::FenceNode{NodeId(2), 1});
  EXPECT_FALSE(lasting_outage(state_, view_.contacts, true));
  apply(metadata::FenceNode{NodeId(3), 1});
  EXPECT_TRUE(lasting_outage(state_, view_.contacts, true));
}

TEST_F(ClusterViewTest, AWithdrawnNodeIsNotCalledSilentOrCutOff) {
  create(3);
  view_.contacts[NodeId(3)] = silent_since(40'000);
  view_.links.broken[NodeId(3)].fault = cluster::LinkFault::kCut;
  view_.links.withdrawn = {NodeId(3)};
  EXPECT_THAT(causes(), ElementsAre("withdrawn"));
  EXPECT_FALSE(view_.is_stopped_by_links());
  view_.links.withdrawn = {NodeId(1)};
  view_.has_lease = false;
  EXPECT_THAT(causes(), ElementsAre("withdrawn"));
  EXPECT_TRUE(view_.is_stopped_by_links());
}

TEST_F(ClusterViewTest, ALeaderThatStaysBehindABrokenLinkStopsThisNode) {
  create(3);
  view_.own_name = "node-2";
  view_.links.broken[NodeId(1)].fault = cluster::LinkFault::kCut;
  EXPECT_FALSE(view_.is_stopped_by_links());
  view_.links.broken[NodeId(1)].is_overdue = true;
  EXPECT_TRUE(view_.is_stopped_by_links());
  apply(metadata::FenceNode{NodeId(1), 1});
  EXPECT_FALSE(view_.is_stopped_by_links());
}

}  // namespace
}  // namespace lynxdb::node
