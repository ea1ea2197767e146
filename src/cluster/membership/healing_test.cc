// Real members lose no committed metadata when one disk is damaged or rolled back, and never run
// beside a group that was recovered from one of them.
#include <gtest/gtest.h>

#include <atomic>
#include <functional>

#include "cluster/membership/forced_group.h"
#include "cluster/testing.h"

namespace lynxdb::cluster {
namespace {

class Healing : public testing::ClusterTest {
 protected:
  ~Healing() override { nodes_.clear(); }  // Their threads read `generation_`.

  void SetUp() override {
    for (const std::size_t i : {0, 1, 2}) start(i);
    for (const std::size_t i : {0, 1, 2}) formed(i);
    for (const std::size_t i : {0, 1, 2}) go_live(i);
    ASSERT_TRUE(
        eventually([this] { return nodes_[leader()]->view()->members.voters.size() == 3; }));
    expect_agreement();
  }

  static bool eventually(const std::function<bool()>& condition) {
    const Deadline deadline = testing::within(std::chrono::seconds(30));
    while (!condition() && std::chrono::steady_clock::now() < deadline)
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    return condition();
  }

  void restart(std::size_t i, std::chrono::milliseconds patience = std::chrono::seconds(60)) {
    RaftMetadataOptions changed = options(i);
    changed.restart_patience = patience;
    changed.stored_generation = [this](const std::string&) { return generation_.load(); };
    changed.generation_interval = std::chrono::milliseconds(50);
    start(i, changed);
  }

  // Leaves all three stopped. Only node 2 has the last change, which node 0 has forgotten.
  void roll_back_after_a_change_that_node_1_missed() {
    stop(0);
    auto backup = std::make_unique<io::MemoryFileSystem>(base::real_clock());
    testing::copy_files(*disks_[0], *backup, "data");
    restart(0);
    ASSERT_TRUE(eventually([this] { return nodes_[0]->view()->is_confirmed; }));
    stop(1);
    ASSERT_TRUE(nodes_[2]->propose(metadata::WantRebalance{}));
    ASSERT_TRUE(register_node(2));  // So that the first change is marked as committed on its disk.
    for (const std::size_t i : {0, 2}) stop(i);
    disks_[0] = std::move(backup);
  }

  void recover_from(std::size_t i) {
    const auto member = open_member_files(*disks_[i], "data", MemberAccess::kReadOnly);
    const Survivor survivor{*read_identity(*disks_[i], "data"), metadata::kAllRoles, addresses_[i]};
    ASSERT_TRUE(
        force_group(*disks_[i], "data", surviving_metadata(&*member, nullptr)->state, survivor, 1));
  }

  bool has_failed(std::size_t i, std::string_view text) const {
    const auto health = nodes_[i]->health();
    return !health && health.error().message.find(text) != std::string::npos;
  }

  std::atomic<Generation> generation_{0};
};

TEST_F(Healing, ARolledBackVoterDoesNotElectALaggingOneAheadOfTheThird) {
  roll_back_after_a_change_that_node_1_missed();
  for (const std::size_t i : {0, 1}) restart(i);
  EXPECT_FALSE(nodes_[0]->read_state(testing::within(std::chrono::seconds(2))));
  restart(2);
  expect_agreement();
  EXPECT_TRUE(nodes_[0]->state()->rebalance_wanted);
}

TEST_F(Healing, TheOnlyHolderOfACommittedChangeRefusesToFollowAGroupThatLostIt) {
  roll_back_after_a_change_that_node_1_missed();
  for (const std::size_t i : {0, 1}) restart(i, std::chrono::milliseconds(1200));
  expect_agreement();
  restart(2);
  EXPECT_TRUE(eventually([this] { return has_failed(2, "the other nodes have lost"); }));
  EXPECT_TRUE(nodes_[2]->state()->rebalance_wanted);
}

TEST_F(Healing, ARolledBackMemberFindsALeaderThatJoinedAfterItsBackup) {
  stop(0);
  auto backup = std::make_unique<io::MemoryFileSystem>(base::real_clock());
  testing::copy_files(*disks_[0], *backup, "data");
  restart(0);
  ASSERT_TRUE(eventually([this] { return nodes_[0]->view()->is_confirmed; }));
  for (const std::size_t i : {1, 2}) {
    stop(i);
    ASSERT_TRUE(disks_[i]->remove("data/raft/member"));
    restart(i);
    formed(i);
    go_live(i);
    ASSERT_TRUE(
        eventually([&] { return nodes_[i]->view()->members.is_voter(nodes_[i]->raft_id()); }));
    expect_agreement();
  }
  stop(0);
  disks_[0] = std::move(backup);
  restart(0);
  expect_agreement();
}

TEST_F(Healing, DamagedFilesStayInPlaceUntilALeaderAdmitsTheNode) {
  const raft::NodeId before = nodes_[0]->raft_id();
  for (const std::size_t i : {0, 1, 2}) stop(i);
  ASSERT_TRUE(disks_[0]->remove("data/raft/member"));
  restart(0);
  EXPECT_TRUE(eventually([this] {
    const auto waits = nodes_[0]->wait_formed(testing::within({}));
    return waits.error().message.find("lynxdb cluster recover") != std::string::npos;
  }));
  EXPECT_FALSE(disks_[0]->status("data/raft.old"));
  for (const std::size_t i : {1, 2}) restart(i, std::chrono::milliseconds(1200));
  formed(0);
  EXPECT_NE(nodes_[0]->raft_id(), before);
  expect_agreement();
  EXPECT_FALSE(disks_[0]->list("data/raft.old")->empty());
  ASSERT_TRUE(nodes_[0]->forget_history(metadata::History::kOwn));
  EXPECT_TRUE(disks_[0]->list("data/raft.old")->empty());
}

TEST_F(Healing, AnOldMajorityStopsWhenItMeetsTheSurvivorAndThenRejoins) {
  stop(0);
  recover_from(0);
  restart(0);
  for (const std::size_t i : {1, 2}) {
    EXPECT_TRUE(eventually(
        [&] { return has_failed(1, "was recovered") || has_failed(2, "was recovered"); }));
    const std::size_t failed = has_failed(i, "was recovered") ? i : 3 - i;
    stop(failed);
    restart(failed);
    formed(failed);
  }
  expect_agreement();
  EXPECT_EQ(generation_of({0, nodes_[1]->view()->last_term}), 1U);
}

TEST_F(Healing, AnOldLeaderNoticesASurvivorThatIsBackAtOnce) {
  // Long enough for the leader to have checked who answers at each address.
  std::this_thread::sleep_for(std::chrono::seconds(3));
  const std::size_t survivor = (leader() + 1) % 3;
  stop(survivor);
  recover_from(survivor);
  restart(survivor);
  EXPECT_TRUE(eventually([&] {
    return has_failed((survivor + 1) % 3, "was recovered") ||
           has_failed((survivor + 2) % 3, "was recovered");
  }));
}

TEST_F(Healing, AnOldMajorityThatCannotReachTheSurvivorLearnsOfItFromTheStore) {
  for (const std::size_t i : {0, 1, 2}) stop(i);
  for (const std::size_t i : {1, 2}) restart(i, std::chrono::milliseconds(1200));
  expect_agreement();
  const metadata::NodeEntry survivor = *metadata::find_node(*nodes_[1]->state(), "node-1");
  ASSERT_TRUE(nodes_[leader()]->propose(metadata::FenceNode{survivor.id, survivor.epoch}));
  expect_agreement();
  generation_ = 1;
  for (const std::size_t i : {1, 2}) {
    EXPECT_TRUE(eventually([&] { return has_failed(i, "was recovered"); }));
    stop(i);
    restart(i);
    EXPECT_FALSE(nodes_[i]->view());
  }
}

}  // namespace
}  // namespace lynxdb::cluster
