// A group commits a large first command, although sending it takes longer than an election timeout
// and holds up the heartbeats behind it.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <utility>

#include "cluster/consensus/raft_group.h"
#include "cluster/testing.h"
#include "consensus/raft/testing.h"
#include "platform/base/mutex.h"
#include "platform/io/fault_file.h"

namespace lynxdb::cluster {
namespace {

// Each link delivers in order, at 4 MB/s.
class SlowRaftLinks {
 public:
  void send(raft::Message message) {
    std::size_t bytes = 0;
    if (const auto* append = std::get_if<raft::AppendRequest>(&message.body))
      for (const raft::Entry& entry : append->entries) bytes += size_bytes(entry);
    const base::MutexLock lock(mutex_);
    Deadline& free_at = free_at_[{message.from, message.to}];
    free_at = std::max(free_at, base::steady_now()) + std::chrono::microseconds(bytes / 4);
    in_transit_.emplace(free_at, std::move(message));
  }

  void deliver(const std::array<std::unique_ptr<RaftGroup>, 3>& members) {
    const base::MutexLock lock(mutex_);
    while (!in_transit_.empty() && in_transit_.begin()->first <= base::steady_now()) {
      const auto due = in_transit_.extract(in_transit_.begin());
      members[due.mapped().to.value() - 1]->receive(due.mapped());
    }
  }

 private:
  base::Mutex mutex_;
  std::map<std::pair<raft::NodeId, raft::NodeId>, Deadline> free_at_ GUARDED_BY(mutex_);
  std::multimap<Deadline, raft::Message> in_transit_ GUARDED_BY(mutex_);
};

TEST(RaftOverSlowLinks, CommitsALargeFirstCommand) {
  // Only its size matters: it is committed, and then refused.
  std::string command;
  metadata::encode(metadata::RestoreCluster{"slow", 1, 1, std::string(12U << 20U, '\0')}, command);
  SlowRaftLinks links;
  std::array<io::FaultFileSystem, 3> disks;
  std::array<std::unique_ptr<RaftGroup>, 3> members;
  for (std::size_t i = 0; i < members.size(); ++i) {
    RaftDisk::Opened opened = RaftDisk::open(disks[i], {.directory = "raft"}).value();
    opened.restored.snapshot.configuration = raft::testing::members({1, 2, 3});
    ASSERT_TRUE(opened.disk->found(opened.restored.snapshot.configuration));
    RaftGroupOptions options;
    options.raft.id = raft::NodeId(i + 1);
    options.raft.entry_bytes_max = options.raft.uncommitted_bytes_max;
    options.send = [&links](raft::Message message) { links.send(std::move(message)); };
    members[i] = RaftGroup::start(std::move(opened), options).value();
  }

  std::map<raft::Term, raft::Index> proposed;
  const Deadline end = testing::within(std::chrono::seconds(120));
  for (bool is_committed = false; !is_committed;) {
    ASSERT_LT(base::steady_now(), end) << proposed.size() << " leaders have tried";
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
    links.deliver(members);
    for (const auto& member : members) {
      const RaftView view = member->view();
      if (view.role != raft::Role::kLeader || view.applied < view.last) continue;
      // As in a real founding, each leader tries once.
      const auto [attempt, is_new] = proposed.emplace(view.term, view.last + 1);
      if (is_new) EXPECT_FALSE(member->propose(command, base::steady_now()));
      is_committed |= view.applied >= attempt->second;
    }
  }
}

}  // namespace
}  // namespace lynxdb::cluster
