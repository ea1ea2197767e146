// Who dies is fenced, who sleeps loses its lease before, and both come back by themselves.
#include <gtest/gtest.h>

#include <atomic>

#include "cluster/liveness/node_session.h"
#include "cluster/liveness/node_watch.h"
#include "cluster/scripted_metadata.h"
#include "cluster/testing.h"

namespace lynxdb::cluster {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::within;

class Liveness : public testing::ClusterTest {
 protected:
  void begin(std::size_t i) {
    start(i);
    NodeWatchOptions options;
    options.detector = {.fence_timeout = fence_timeout_, .refusals_max = 2};
    options.probe = [this](const std::string& address, milliseconds timeout) {
      while (names_are_slow_) std::this_thread::sleep_for(milliseconds(10));
      return probe_port(address, timeout);
    };
    watches_[i] = std::make_unique<NodeWatch>(*nodes_[i], nodes_[i]->links(), std::move(options));
  }

  void open_session(std::size_t i) {
    formed(i);
    // Refused if another node was first.
    (void)nodes_[i]->propose(metadata::RaiseFeatureLevel{base::kFloorFeatureLevel});
    NodeSessionOptions options;
    options.registration = registration(i);
    options.refresh = [this](metadata::RegisterNode& registration) {
      const base::MutexLock lock(moved_mutex_);
      if (!moved_to_.empty()) registration.http_address = moved_to_;
    };
    options.heartbeat_interval = milliseconds(100);
    options.lease_duration = lease_;
    options.life_ends = [this, i] {
      if (i == 0 && life_ends_) life_ends_();
    };
    options.fitness = [this, i]() -> Result<> {
      if (unfit_ != i) return {};
      return Error{ErrorCode::kIo, "its disk is full"};
    };
    sessions_[i] = std::make_unique<NodeSession>(*nodes_[i], options);
  }

  void begin_all() {
    for (const std::size_t i : {0, 1, 2}) begin(i);
    for (const std::size_t i : {0, 1, 2}) open_session(i);
    for (const std::size_t i : {0, 1, 2}) ASSERT_TRUE(await_lease(i));
  }

  bool await_lease(std::size_t i) {
    const Deadline deadline = within(seconds(30));
    while (!sessions_[i]->has_lease() && std::chrono::steady_clock::now() < deadline)
      std::this_thread::yield();
    return sessions_[i]->has_lease();
  }

  // As kill -9 would: nobody is told.
  void kill(std::size_t i) {
    sessions_[i].reset();
    watches_[i].reset();
    stop(i);
  }

  // Until a running node sees that of node `i`.
  template <typename Condition>
  bool await(std::size_t i, const Condition& condition) {
    const Deadline deadline = within(seconds(30));
    while (std::chrono::steady_clock::now() < deadline) {
      for (const auto& node : nodes_) {
        if (node == nullptr) continue;
        const auto state = node->state();
        const auto* entry = metadata::find_node(*state, options(i).node_name);
        if (entry != nullptr && condition(*entry)) return true;
        (void)node->wait_beyond(state->version, milliseconds(20));
      }
    }
    return false;
  }

  milliseconds fence_timeout_{60'000};
  milliseconds lease_{40'000};
  std::atomic<std::size_t> unfit_{5};
  std::atomic<bool> names_are_slow_{false};
  base::Mutex moved_mutex_;
  std::string moved_to_ GUARDED_BY(moved_mutex_);
  std::function<void()> life_ends_;  // Of the first node, while only one thread looks at it.
  std::array<std::unique_ptr<NodeWatch>, 5> watches_;
  std::array<std::unique_ptr<NodeSession>, 5> sessions_;

  void TearDown() override {
    names_are_slow_ = false;
    for (auto& session : sessions_) session.reset();
    for (auto& watch : watches_) watch.reset();
    for (auto& node : nodes_) node.reset();
  }
};

TEST_F(Liveness, NodesRegisterAndHoldALease) {
  begin_all();
  for (const std::size_t i : {0, 1, 2}) {
    EXPECT_TRUE(sessions_[i]->life().has_value());
  }
}

// The fence time is far away: the closed port alone says it.
TEST_F(Liveness, AKilledNodeIsFencedWithoutWaitingForSilence) {
  begin_all();
  const std::size_t victim = (leader() + 1) % 3;
  kill(victim);
  EXPECT_TRUE(await(victim, [](const auto& node) { return node.fenced; }));
}

TEST_F(Liveness, AKilledLeaderIsFencedByTheNextOne) {
  begin_all();
  const std::size_t victim = leader();
  kill(victim);
  EXPECT_TRUE(await(victim, [](const auto& node) { return node.fenced; }));
}

TEST_F(Liveness, ANodeThatIsKilledComesBackInANewLife) {
  begin_all();
  const std::size_t victim = (leader() + 1) % 3;
  const auto before = sessions_[victim]->life()->epoch;
  kill(victim);
  ASSERT_TRUE(await(victim, [](const auto& node) { return node.fenced; }));
  begin(victim);
  open_session(victim);
  EXPECT_TRUE(await(victim, [&](const auto& node) { return !node.fenced && node.epoch > before; }));
}

TEST_F(Liveness, ASilentNodeIsFencedAndItsLeaseHasEndedBefore) {
  fence_timeout_ = milliseconds(1500);
  lease_ = milliseconds(1000);
  begin_all();
  const std::size_t victim = (leader() + 1) % 3;
  // Its process answers at the port, but nothing is heard of it.
  sessions_[victim]->stop();
  ASSERT_TRUE(await(victim, [](const auto& node) { return node.fenced; }));
  EXPECT_FALSE(sessions_[victim]->has_lease());
}

TEST_F(Liveness, ASilentNodeIsFencedWhileTheNameServerKeepsEverybodyWaiting) {
  fence_timeout_ = milliseconds(1500);
  lease_ = milliseconds(1000);
  begin_all();
  const std::size_t victim = (leader() + 1) % 3;
  sessions_[victim].reset();
  watches_[victim].reset();
  // Its port is closed, but whoever looks up its name does not come back.
  names_are_slow_ = true;
  stop(victim);
  EXPECT_TRUE(await(victim, [](const auto& node) { return node.fenced; }));
}

TEST_F(Liveness, ANodeThatCannotWriteIsFencedAndComesBackWhenItCan) {
  fence_timeout_ = milliseconds(1500);
  lease_ = milliseconds(1000);
  begin_all();
  unfit_ = leader();
  ASSERT_TRUE(await(unfit_, [](const auto& node) { return node.fenced; }));
  EXPECT_FALSE(sessions_[unfit_]->has_lease());
  const std::size_t healed = unfit_.exchange(5);
  EXPECT_TRUE(await(healed, [](const auto& node) { return !node.fenced; }));
  EXPECT_TRUE(await_lease(healed));
}

TEST_F(Liveness, ANodeThatLeavesIsFencedAtOnce) {
  begin_all();
  // It trusts no lease any more before anybody else can lead.
  bool was_fenced = true;
  life_ends_ = [&] {
    was_fenced =
        metadata::find_node(**nodes_[1]->read_state(within(seconds(30))), "node-1")->fenced;
  };
  sessions_[0]->leave();
  EXPECT_FALSE(was_fenced);
  const auto state = nodes_[1]->read_state(within(seconds(30)));
  ASSERT_TRUE(state);
  EXPECT_TRUE(metadata::find_node(**state, "node-1")->fenced);
  EXPECT_FALSE(sessions_[0]->has_lease());
}

TEST_F(Liveness, ANodeWhoseAddressChangesWhileItRunsSaysSo) {
  begin_all();
  {
    const base::MutexLock lock(moved_mutex_);
    moved_to_ = "elsewhere:3100";
  }
  EXPECT_TRUE(await(
      1, [](const auto& node) { return !node.fenced && node.http_address == "elsewhere:3100"; }));
  EXPECT_TRUE(await_lease(1));
}

TEST_F(Liveness, OneThatWasFencedWhileItSleptComesBackInTheSameLife) {
  begin_all();
  const auto life = *sessions_[1]->life();
  ASSERT_TRUE(nodes_[leader()]->propose(metadata::FenceNode{life.node, life.epoch}));
  EXPECT_TRUE(await(1, [&](const auto& node) { return !node.fenced && node.epoch == life.epoch; }));
}

// Whether the log of n1 counts in the next election.
bool is_witness(const testing::ScriptedMetadata& metadata) {
  const metadata::StatePtr state = metadata.state();
  return state->partitions.at(metadata::PartitionId(0)).copies.restarted ==
         std::vector{metadata::NodeId(1)};
}

// A log that counted as cut off would cost the node its place among those that may lead.
TEST(NodeSession, WhoseRegistrationGetsNoAnswerStillHasItsWholeLog) {
  for (const std::size_t lost : {0, 1, 2, 3}) {
    SCOPED_TRACE(lost);
    testing::ScriptedMetadata metadata(1);
    metadata.apply(metadata::RaiseFeatureLevel{base::kFloorFeatureLevel});
    metadata.assign(0);
    for (const std::uint32_t node : {3, 2, 1})
      metadata.apply(metadata::FenceNode{metadata::NodeId(node), 1});
    metadata.lose_answers(lost);
    NodeSessionOptions options;
    options.registration.name = "n1";
    options.registration.incarnation = 1;
    options.registration.roles = metadata::kAllRoles;
    options.registration.cluster_address = "127.0.0.1:1";
    options.registration.log_is_whole = true;
    options.log_epoch = 1;
    const NodeSession session(metadata, options);
    const Deadline deadline = within(seconds(30));
    while (!session.has_lease() && std::chrono::steady_clock::now() < deadline)
      std::this_thread::yield();
    EXPECT_TRUE(is_witness(metadata));
  }
}

// The previous process was granted epoch 2, and stopped before it could store that.
TEST(NodeSession, TrustsItsLogOnlyIfItAskedForTheNewerEpoch) {
  for (const bool has_asked : {true, false}) {
    SCOPED_TRACE(has_asked);
    testing::ScriptedMetadata metadata(1);
    metadata.apply(metadata::RaiseFeatureLevel{base::kFloorFeatureLevel});
    metadata.assign(0);
    for (const std::uint32_t node : {3, 2, 1})
      metadata.apply(metadata::FenceNode{metadata::NodeId(node), 1});
    NodeSessionOptions options;
    options.registration.name = "n1";
    options.registration.incarnation = 1;
    options.registration.roles = metadata::kAllRoles;
    options.registration.cluster_address = "127.0.0.1:1";
    options.registration.log_is_whole = true;
    options.registration.expected_epoch = 1;
    metadata.apply(options.registration);
    options.log_epoch = 1;
    options.requested_epoch = has_asked ? 2 : 0;
    std::atomic<metadata::NodeEpoch> requested = 0;
    options.requesting = [&](metadata::NodeEpoch epoch) { requested = epoch; };
    const NodeSession session(metadata, options);
    const Deadline deadline = within(seconds(30));
    while (!session.has_lease() && std::chrono::steady_clock::now() < deadline)
      std::this_thread::yield();
    ASSERT_TRUE(session.has_lease());
    EXPECT_EQ(is_witness(metadata), has_asked);
    EXPECT_EQ(requested, has_asked ? 3U : 0U);
  }
}

// Or a copy of the directory, taken before this process started, would pass as whole afterwards.
TEST(NodeSession, SkipsAnEpochThatAnEarlierProcessAskedForInVain) {
  testing::ScriptedMetadata metadata(1);
  metadata.apply(metadata::RaiseFeatureLevel{base::kFloorFeatureLevel});
  metadata.assign(0);
  for (const std::uint32_t node : {3, 2, 1})
    metadata.apply(metadata::FenceNode{metadata::NodeId(node), 1});
  NodeSessionOptions options;
  options.registration.name = "n1";
  options.registration.incarnation = 1;
  options.registration.roles = metadata::kAllRoles;
  options.registration.cluster_address = "127.0.0.1:1";
  options.registration.log_is_whole = true;
  options.log_epoch = 1;
  options.requested_epoch = 2;
  const NodeSession session(metadata, options);
  const Deadline deadline = within(seconds(30));
  while (!session.has_lease() && std::chrono::steady_clock::now() < deadline)
    std::this_thread::yield();
  ASSERT_TRUE(session.has_lease());
  EXPECT_EQ(session.life()->epoch, 3U);
  EXPECT_TRUE(is_witness(metadata));
}

}  // namespace
}  // namespace lynxdb::cluster
