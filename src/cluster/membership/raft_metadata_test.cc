// Nodes form a cluster in any order, agree, outlive each other, and take back those that return:
// real members over real connections of this machine.
#include "cluster/membership/raft_metadata.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <future>

#include "cluster/testing.h"

namespace lynxdb::cluster {
namespace {

using testing::within;
using Cluster = testing::ClusterTest;
using std::chrono::seconds;

TEST(Identity, OfANodeThatNoClusterKnowsMayTakeAnotherName) {
  io::MemoryFileSystem files(base::real_clock());
  const Identity first = *open_identity(files, "data", "taken");
  Identity renamed = *open_identity(files, "data", "free");
  EXPECT_EQ(renamed.node_name, "free");
  EXPECT_EQ(renamed.incarnation, first.incarnation);
  renamed.cluster_id = "c";
  ASSERT_TRUE(save_identity(files, "data", renamed));
  EXPECT_FALSE(open_identity(files, "data", "another"));
  EXPECT_TRUE(open_identity(files, "data", "free"));
}

TEST_F(Cluster, ThreeSeedsFormOneClusterInAnyOrder) {
  start(2);
  start(0);
  start(1);
  const std::string id = formed(0)->cluster_id;
  EXPECT_NE(id, "");
  EXPECT_EQ(formed(0)->partitions.size(), 4U);
  // The one that came last may have found a cluster, and joined it.
  EXPECT_EQ(formed(1)->cluster_id, id);
  EXPECT_EQ(formed(2)->cluster_id, id);
}

// The whole manifest travels as one entry, longer than the queue for it.
TEST_F(Cluster, AClusterCanGoOnFromAVeryLargeOne) {
  constexpr std::uint64_t kSegments = 20'000;
  metadata::RestoreCluster restore{"ordered", 1, 1, {}};
  metadata::encode(testing::state_with_segments(kSegments, 40), restore.left);
  for (const std::size_t i : {0, 1, 2}) {
    auto large = options(i);
    large.founding = [&](const metadata::CreateCluster&) {
      return Result<metadata::Command>(restore);
    };
    large.queue_bytes_max = restore.left.size() / 2;
    large.group.raft.entry_bytes_max = restore.left.size() + 1000;
    large.group.raft.uncommitted_bytes_max = 2 * large.group.raft.entry_bytes_max;
    start(i, large);
  }
  for (const std::size_t i : {0, 1, 2}) EXPECT_EQ(formed(i)->segments.size(), kSegments);
}

TEST_F(Cluster, ACommandGivenToAnyNodeIsSeenByAll) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  for (const std::size_t i : {0, 1, 2}) {
    const auto registered = register_node(i);
    ASSERT_TRUE(registered) << registered.error().message;
    EXPECT_NE(metadata::find_node(**registered, "node-" + std::to_string(i + 1)), nullptr);
  }
  expect_agreement();
  const auto state = *nodes_[2]->read_state(within(seconds(30)));
  EXPECT_EQ(state->nodes.size(), 3U);
}

TEST_F(Cluster, ARefusedCommandIsRefusedWhereverItIsGiven) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) {
    formed(i);
    const auto refused = nodes_[i]->propose(metadata::RemoveNode{metadata::NodeId(77)});
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, ErrorCode::kConflict) << refused.error().message;
  }
}

TEST_F(Cluster, OnlyWhoLeadsSaysThatAnotherNodeIsDead) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  for (const std::size_t i : {0, 1, 2}) go_live(i);
  const std::size_t first = leader();
  const std::size_t other = (first + 1) % 3;
  expect_agreement();
  const auto fence_of = [&](std::size_t i) {
    const auto* node = metadata::find_node(*nodes_[other]->state(), options(i).node_name);
    return metadata::FenceNode{node->id, node->epoch};
  };
  const auto refused = nodes_[other]->propose(fence_of((first + 2) % 3));
  ASSERT_FALSE(refused);
  EXPECT_TRUE(is_not_leader(refused.error())) << refused.error().message;
  // Of itself a node may say it anywhere.
  EXPECT_TRUE(nodes_[other]->propose(fence_of(other)));
}

TEST_F(Cluster, TheFeatureLevelWaitsForMembersThatAreNoNodesYet) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  for (const std::size_t i : {0, 1}) ASSERT_TRUE(register_node(i));
  EXPECT_EQ(nodes_[leader()]->unregistered_members(), std::vector{options(2).advertise});
  ASSERT_TRUE(nodes_[leader()]->raise_feature_level({base::kFloorFeatureLevel, 1}));
  const auto refused = nodes_[leader()]->raise_feature_level({base::kNewestFeatureLevel, 1});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kConflict) << refused.error().message;
  ASSERT_TRUE(register_node(2));
  const auto raised = nodes_[leader()]->raise_feature_level({base::kNewestFeatureLevel, 1});
  ASSERT_TRUE(raised) << raised.error().message;
  expect_agreement();
  EXPECT_EQ(nodes_[0]->state()->feature_level, base::kNewestFeatureLevel);
}

TEST_F(Cluster, AnOlderNodeIsNotTakenInOnceTheFeatureLevelHasRisen) {
  start(0);
  start(1);
  formed(0);
  // The place of the third seed is nobody's any more.
  start(2);
  for (const std::size_t i : {0, 1, 2}) {
    formed(i);
    ASSERT_TRUE(register_node(i));
  }
  ASSERT_TRUE(nodes_[leader()]->raise_feature_level({base::kNewestFeatureLevel}));
  stop(2);
  disks_[2] = std::make_unique<io::MemoryFileSystem>(base::real_clock());
  auto older = options(2);
  older.knows_level = base::kFloorFeatureLevel;
  start(2, older);
  const auto joined = nodes_[2]->wait_formed(within(seconds(30)));
  ASSERT_FALSE(joined);
  EXPECT_EQ(joined.error().code, ErrorCode::kTooNew) << joined.error().message;
}

TEST_F(Cluster, WithoutItsLeaderItGoesOnAndTheLeaderComesBack) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  for (const std::size_t i : {0, 1, 2}) ASSERT_TRUE(register_node(i));
  const std::size_t first = leader();
  stop(first);
  const std::size_t other = (first + 1) % 3;
  const auto registered = register_node(other);
  ASSERT_TRUE(registered) << registered.error().message;
  start(first);
  formed(first);
  expect_agreement();
}

TEST_F(Cluster, ARestartOfAllBringsEverythingBack) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  ASSERT_TRUE(register_node(0));
  const std::string id = formed(0)->cluster_id;
  for (const std::size_t i : {0, 1, 2}) stop(i);
  for (const std::size_t i : {1, 2, 0}) start(i);
  for (const std::size_t i : {0, 1, 2}) EXPECT_EQ(formed(i)->cluster_id, id);
  expect_agreement();
  EXPECT_NE(metadata::find_node(**nodes_[1]->read_state(within(seconds(30))), "node-1"), nullptr);
}

TEST_F(Cluster, NoGroupIsFoundedBesideASeedThatMayBeAMember) {
  std::atomic<bool> is_running{true};
  std::atomic<int> asked{0};
  for (const std::size_t i : {0, 1}) {
    RaftMetadataOptions wary = options(i);
    wary.may_be_member = [&](const std::string& address) {
      if (address != addresses_[2]) return false;
      ++asked;
      return is_running.load();
    };
    start(i, std::move(wary));
  }
  const Deadline deadline = within(seconds(30));
  while (asked < 4 && std::chrono::steady_clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  EXPECT_GE(asked, 4);
  for (const std::size_t i : {0, 1}) EXPECT_FALSE(nodes_[i]->view());
  is_running = false;
  formed(0);
  for (const std::size_t i : {0, 1}) stop(i);
}

TEST_F(Cluster, ALateSeedJoinsUnderANewIdAndVotes) {
  start(0);
  start(1);
  formed(0);
  for (const std::size_t i : {0, 1}) ASSERT_TRUE(register_node(i));
  start(2);
  formed(2);
  ASSERT_TRUE(register_node(2));
  EXPECT_GT(nodes_[2]->raft_id().value(), kFounderIdMax);
  // Until all know that it is counted for the founder that never came.
  const auto votes_in = [&](std::size_t i) {
    const auto members = nodes_[i]->view()->members;
    return members.voters.size() == 3 && members.is_voter(nodes_[2]->raft_id());
  };
  const Deadline deadline = within(seconds(30));
  while (!(votes_in(0) && votes_in(1) && votes_in(2)) &&
         std::chrono::steady_clock::now() < deadline) {
    // Nobody who is fenced is made a voter; heartbeats do this in a server.
    const auto state = nodes_[0]->state();
    for (const auto& [id, node] : state->nodes)
      if (node.fenced) (void)nodes_[0]->propose(metadata::UnfenceNode{id, node.epoch});
    std::this_thread::yield();
  }
  ASSERT_TRUE(votes_in(0) && votes_in(1) && votes_in(2));
  stop(0);
  EXPECT_TRUE(register_node(2));
  expect_agreement();
}

TEST_F(Cluster, ASeedWithAWipedDiskIsANewMember) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  for (const std::size_t i : {0, 1, 2}) ASSERT_TRUE(register_node(i));
  const std::string id = formed(0)->cluster_id;
  const raft::NodeId before = nodes_[1]->raft_id();
  stop(1);
  wipe(1);
  start(1);
  EXPECT_EQ(formed(1)->cluster_id, id);
  EXPECT_NE(nodes_[1]->raft_id(), before);
  ASSERT_TRUE(register_node(1));
  expect_agreement();
  EXPECT_FALSE(nodes_[leader()]->view()->members.is_member(before));
}

TEST_F(Cluster, AFourthNodeJoinsAndFollows) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  start(3);
  formed(3);
  ASSERT_TRUE(register_node(3));
  expect_agreement();
  EXPECT_TRUE(nodes_[leader()]->view()->members.is_learner(nodes_[3]->raft_id()));
}

// Its own seeds are one more than the founders': its place among them is another's.
TEST_F(Cluster, ANewNodeThatIsASeedToItselfPutsNobodyOut) {
  std::ranges::sort(addresses_, std::greater<>());
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  for (const std::size_t i : {0, 1, 2}) go_live(i);
  // Who leads removes others only: let it not be the one whose place that is.
  if (leader() == 2) ASSERT_TRUE(nodes_[2]->hand_over(within(seconds(30))));
  auto fourth = options(3);
  fourth.seeds.push_back(addresses_[3]);
  auto started = RaftMetadata::start(*disks_[3], fourth);
  ASSERT_TRUE(started) << started.error().message;
  nodes_[3] = *std::move(started);
  formed(3);
  const auto members = nodes_[leader()]->view()->members;
  for (const std::size_t i : {0, 1, 2}) EXPECT_TRUE(members.is_member(nodes_[i]->raft_id())) << i;
}

TEST_F(Cluster, WhoClaimsTheAddressOfARunningNodeIsRefused) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  for (const std::size_t i : {0, 1, 2}) go_live(i);
  auto copied = options(3);
  copied.advertise = addresses_[(leader() + 1) % 3];
  auto started = RaftMetadata::start(*disks_[3], copied);
  ASSERT_TRUE(started) << started.error().message;
  const auto waits = (*started)->wait_formed(within(seconds(2)));
  ASSERT_FALSE(waits);
  EXPECT_NE(waits.error().message.find("cluster.advertise"), std::string::npos)
      << waits.error().message;
  const auto members = nodes_[leader()]->view()->members;
  for (const std::size_t i : {0, 1, 2}) EXPECT_TRUE(members.is_member(nodes_[i]->raft_id())) << i;
}

// Some of these deadlines pass in the middle of the call.
TEST_F(Cluster, ANodeWithoutAGroupSaysSoWheneverItsDeadlinePasses) {
  start(0);
  for (std::chrono::nanoseconds wait{0}; wait.count() < 500; wait += std::chrono::nanoseconds(10)) {
    const auto waits = nodes_[0]->wait_formed(base::steady_now() + wait);
    ASSERT_FALSE(waits);
    EXPECT_NE(waits.error().message.find("belongs to no cluster yet"), std::string::npos);
  }
}

TEST_F(Cluster, AFounderThatGaveWayWhileItWasGoneComesBackUnderANewId) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  for (const std::size_t i : {0, 1, 2}) go_live(i);
  const std::size_t victim = (leader() + 1) % 3;
  const raft::NodeId before = nodes_[victim]->raft_id();
  const auto entry = *metadata::find_node(**nodes_[victim]->read_state(within(seconds(30))),
                                          options(victim).node_name);
  stop(victim);
  ASSERT_TRUE(nodes_[leader()]->propose(metadata::FenceNode{entry.id, entry.epoch}));
  // Another node has its address for a while.
  auto usurper = options(3);
  usurper.listen = usurper.advertise = addresses_[victim];
  auto started = RaftMetadata::start(*disks_[3], usurper);
  ASSERT_TRUE(started) << started.error().message;
  nodes_[3] = *std::move(started);
  formed(3);
  EXPECT_FALSE(nodes_[leader()]->view()->members.is_member(before));
  stop(3);
  start(victim);
  const auto is_back = [&] {
    const auto view = nodes_[victim]->view();
    return nodes_[victim]->raft_id() != before && view && view->leader != raft::kNobody &&
           view->members.is_member(nodes_[victim]->raft_id());
  };
  const Deadline deadline = within(seconds(30));
  while (!is_back() && std::chrono::steady_clock::now() < deadline)
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  EXPECT_TRUE(is_back());
  EXPECT_TRUE(register_node(victim));
}

TEST_F(Cluster, ATwinOfARunningNodeIsRefusedWithItsName) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  auto twin = options(3);
  twin.node_name = "node-1";
  std::promise<Error> failed;
  twin.failed = [&](const Error& error) { failed.set_value(error); };
  const auto started = RaftMetadata::start(*disks_[3], twin);
  ASSERT_TRUE(started);
  auto error = failed.get_future();
  ASSERT_EQ(error.wait_until(within(seconds(30))), std::future_status::ready);
  EXPECT_NE(error.get().message.find("'node-1'"), std::string::npos);
}

// A backup of its machine that was started, say. Both would be one member, with two logs.
TEST_F(Cluster, ACopyOfARunningNodeIsRefusedAtItsStart) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  start(3);
  formed(3);
  // A seed is found at its seed, another node where the members know it.
  for (const std::size_t original : {1, 3}) {
    ASSERT_TRUE(register_node(original));
    expect_agreement();
    stop(original);
    io::MemoryFileSystem copy(base::real_clock());
    testing::copy_files(*disks_[original], copy, "data");
    start(original);
    formed(original);
    auto twin = options(original);
    twin.listen = twin.advertise = addresses_[4];
    const auto refused = RaftMetadata::start(copy, twin);
    ASSERT_FALSE(refused) << original;
    EXPECT_EQ(refused.error().code, ErrorCode::kConflict);
    EXPECT_NE(refused.error().message.find(addresses_[original] + " runs with a copy"),
              std::string::npos)
        << refused.error().message;
  }
}

TEST_F(Cluster, ACopyThatStartedUnnoticedEndsWhenItMeetsTheOriginal) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  const std::size_t original = (leader() + 1) % 3;
  stop(original);
  io::MemoryFileSystem copy(base::real_clock());
  testing::copy_files(*disks_[original], copy, "data");
  auto twin = options(original);
  twin.listen = twin.advertise = addresses_[4];
  std::promise<Error> failed;
  twin.failed = [&](const Error& error) { failed.set_value(error); };
  const auto started = RaftMetadata::start(copy, twin);
  ASSERT_TRUE(started) << started.error().message;
  start(original);
  auto error = failed.get_future();
  ASSERT_EQ(error.wait_until(within(seconds(30))), std::future_status::ready);
  EXPECT_NE(error.get().message.find("runs with a copy"), std::string::npos);
}

// Its host name, which is all that it knew, may mean nothing to others.
TEST_F(Cluster, ANodeLearnsFromTheSeedsWhereOthersReachIt) {
  for (const std::size_t i : {0, 1, 2}) {
    auto unsure = options(i);
    unsure.advertise = "no-such-host.invalid:9400";
    unsure.advertise_is_guess = true;
    auto started = RaftMetadata::start(*disks_[i], unsure);
    ASSERT_TRUE(started) << started.error().message;
    nodes_[i] = *std::move(started);
  }
  for (const std::size_t i : {0, 1, 2}) {
    formed(i);
    EXPECT_EQ(nodes_[i]->address(), addresses_[i]);
  }
}

// As after a wrong cluster.advertise, or when all machines have moved: without a majority nobody
// could correct what is on record.
TEST_F(Cluster, MembersThatAreNotWhereTheRecordSaysAreFoundAtTheirSeeds) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  for (const std::size_t i : {0, 1, 2}) {
    metadata::RegisterNode command = registration(i);
    command.cluster_address = "127.0.0.1:" + std::to_string(i + 1);
    const auto registered = nodes_[i]->propose(metadata::Command(command));
    ASSERT_TRUE(registered) << i << ": " << registered.error().message;
  }
  expect_agreement();
  for (const std::size_t i : {0, 1, 2}) stop(i);
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) {
    const auto registered = register_node(i);
    ASSERT_TRUE(registered) << i << ": " << registered.error().message;
  }
  expect_agreement();
}

// Each of them answers where the record has another one.
TEST_F(Cluster, NodesThatHaveAllMovedAtOnceFindEachOther) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  for (const std::size_t i : {0, 1, 2}) go_live(i);
  expect_agreement();
  for (const std::size_t i : {0, 1, 2}) stop(i);
  std::rotate(addresses_.begin(), addresses_.begin() + 1, addresses_.begin() + 3);
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) {
    const auto registered = register_node(i);
    ASSERT_TRUE(registered) << i << ": " << registered.error().message;
  }
  expect_agreement();
}

TEST_F(Cluster, LeadershipIsHandedOverWhenItIsAskedFor) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  for (const std::size_t i : {0, 1, 2}) ASSERT_TRUE(register_node(i));
  const std::size_t first = leader();
  const auto handed = nodes_[first]->hand_over(within(seconds(30)));
  ASSERT_TRUE(handed) << handed.error().message;
  EXPECT_NE(nodes_[first]->view()->role, raft::Role::kLeader);
  EXPECT_TRUE(register_node(first));
}

TEST_F(Cluster, OneOfThreeAloneTakesNothingAndSaysWhy) {
  for (const std::size_t i : {0, 1, 2}) start(i);
  for (const std::size_t i : {0, 1, 2}) formed(i);
  stop(0);
  stop(1);
  const auto lone = nodes_[2]->read_state(within(seconds(3)));
  EXPECT_FALSE(lone);
  // What it knew it still knows.
  EXPECT_NE(nodes_[2]->state()->cluster_id, "");
}

}  // namespace
}  // namespace lynxdb::cluster
