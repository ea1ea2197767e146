// A stalled disk causes no election and costs no lease, and snapshots stay consistent although
// they are written in the background. Three members exchange messages within this process.
#include "cluster/consensus/raft_group.h"

#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <utility>

#include "cluster/testing.h"
#include "consensus/raft/testing.h"
#include "platform/base/mutex.h"
#include "platform/io/fault_file.h"

namespace lynxdb::cluster {
namespace {

class RaftTrio : public ::testing::Test {
 protected:
  static constexpr std::size_t kSize = 3;
  // Longer than the longest election timeout.
  static constexpr std::chrono::milliseconds kStall{1200};

  static Deadline patience() { return testing::within(std::chrono::seconds(30)); }
  static bool eventually(const std::function<bool()>& condition) {
    for (const Deadline end = patience(); !condition();) {
      if (std::chrono::steady_clock::now() > end) return false;
      std::this_thread::sleep_for(std::chrono::milliseconds(2));
    }
    return true;
  }

  void SetUp() override {
    for (std::size_t i = 0; i < kSize; ++i) start(i);
    ASSERT_TRUE(eventually([this] {
      leader_ = (leader_ + 1) % kSize;
      return member(leader_)->leads();
    }));
    ASSERT_TRUE(propose(metadata::CreateCluster{"trio"}));
  }
  void TearDown() override {
    is_sending_blocked_ = false;
    hang_all(false);
    for (std::size_t i = 0; i < kSize; ++i) member(i)->stop();
  }

  void start(std::size_t i) {
    RaftDisk::Opened opened = RaftDisk::open(disks_[i], {.directory = "raft"}).value();
    if (opened.is_empty) {
      opened.restored.snapshot.configuration = raft::testing::members({1, 2, 3});
      ASSERT_TRUE(opened.disk->found(opened.restored.snapshot.configuration));
    }
    RaftGroupOptions options;
    options.raft.id = raft::NodeId(i + 1);
    options.send = [this](raft::Message message) {
      eventually([this] { return !is_sending_blocked_; });
      if (const auto to = member(message.to.value() - 1)) to->receive(std::move(message));
    };
    std::shared_ptr<RaftGroup> group = RaftGroup::start(std::move(opened), options).value();
    const base::MutexLock lock(mutex_);
    members_[i].swap(group);
  }
  std::shared_ptr<RaftGroup> member(std::size_t i) {
    const base::MutexLock lock(mutex_);
    return members_[i];
  }
  void hang_all(bool hangs) {
    for (auto& disk : disks_) disk.hang(hangs);
  }
  Result<metadata::StatePtr> propose(const metadata::Command& command) {
    std::string bytes;
    metadata::encode(command, bytes);
    return member(leader_)->propose(std::move(bytes), patience());
  }
  metadata::Version change() {
    metadata::RegisterNode node;
    node.name = node.cluster_address = "node-" + std::to_string(++changes_);
    node.roles = metadata::kAllRoles;
    return propose(node).value()->version;
  }
  bool reaches(std::size_t i, metadata::Version version) {
    return member(i)->wait_beyond(version - 1, patience())->version >= version;
  }
  void expect_lease_during_stall() {
    const raft::Term term = member(leader_)->view().term;
    std::this_thread::sleep_for(kStall);
    EXPECT_TRUE(member(leader_)->leads());
    EXPECT_TRUE(member(leader_)->read_state(raft::ReadMode::kLease, patience()));
    for (std::size_t i = 0; i < kSize; ++i) EXPECT_EQ(member(i)->view().term, term);
  }

  std::array<io::FaultFileSystem, kSize> disks_;
  std::atomic<bool> is_sending_blocked_{false};
  std::size_t leader_ = 0;
  int changes_ = 0;
  base::Mutex mutex_;
  std::array<std::shared_ptr<RaftGroup>, kSize> members_ GUARDED_BY(mutex_);
};

TEST_F(RaftTrio, CommitsAndKeepsItsLeaderWhileTheLeadersDiskStalls) {
  disks_[leader_].hang(true);
  const metadata::Version version = change();
  for (std::size_t i = 0; i < kSize; ++i) EXPECT_TRUE(reaches(i, version));
  expect_lease_during_stall();
}

TEST_F(RaftTrio, CommitsNothingButKeepsItsLeaderWhileAllDisksStall) {
  const metadata::Version before = member(leader_)->state()->version;
  hang_all(true);
  auto changed = std::async(std::launch::async, [this] { return change(); });
  expect_lease_during_stall();
  EXPECT_EQ(member(leader_)->state()->version, before);
  hang_all(false);
  EXPECT_EQ(changed.get(), before + 1);
}

// As after SIGSTOP, or on a machine that slept: the others may have elected a new leader.
TEST_F(RaftTrio, ALeaderWhoseThreadIsHeldUpDoesNotCountAsOne) {
  is_sending_blocked_ = true;
  EXPECT_TRUE(eventually([this] { return !member(leader_)->leads(); }));
  EXPECT_EQ(member(leader_)->view().role, raft::Role::kLeader);
}

TEST_F(RaftTrio, KeepsEntriesThatArriveWhileTheLogIsBeingDropped) {
  const std::size_t slow = (leader_ + 1) % kSize;
  ASSERT_TRUE(reaches(slow, change()));
  disks_[slow].hang(true);
  EXPECT_FALSE(member(slow)->forget_history(testing::within(std::chrono::milliseconds(100))));
  ASSERT_TRUE(reaches(slow, change()));
  const raft::Index last = member(leader_)->view().last;
  disks_[slow].hang(false);
  member(slow)->stop();
  const raft::Restored stored = RaftDisk::open(disks_[slow], {.directory = "raft"})->restored;
  ASSERT_EQ(stored.entries.size(), 1U);
  EXPECT_EQ(stored.entries[0].index, last);
  EXPECT_EQ(stored.snapshot.last.index, last - 1);
}

TEST_F(RaftTrio, AMemberThatMissedTheLogInstallsASnapshot) {
  const std::size_t away = (leader_ + 1) % kSize;
  member(away)->stop();
  change();
  ASSERT_TRUE(member(leader_)->forget_history(patience()));
  start(away);
  EXPECT_TRUE(reaches(away, change()));
  EXPECT_EQ(member(away)->state()->nodes.size(), 2U);
}

}  // namespace
}  // namespace lynxdb::cluster
