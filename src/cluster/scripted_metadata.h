// For tests: the metadata of three nodes, n1 to n3, as the test has it, with no group behind it.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <utility>
#include <vector>

#include "cluster/liveness/cluster_metadata.h"
#include "consensus/metadata/command.h"
#include "platform/base/mutex.h"

namespace lynxdb::cluster::testing {

class ScriptedMetadata : public ClusterMetadata {
 public:
  // Nobody has a copy of any partition yet.
  explicit ScriptedMetadata(std::uint32_t partitions) {
    apply(metadata::CreateCluster{"c", partitions, 3, 2});
    for (std::uint32_t id = 1; id <= 3; ++id) {
      metadata::RegisterNode command;
      command.name = "n" + std::to_string(id);
      command.incarnation = 1;
      command.roles = metadata::kAllRoles;
      command.cluster_address = "127.0.0.1:1";
      command.log_is_whole = true;
      apply(command);
      apply(metadata::UnfenceNode{metadata::NodeId(id), 1});
    }
  }

  // All nodes get a copy; n1 leads.
  void assign(std::uint32_t partition) {
    const metadata::PartitionId id(partition);
    const std::vector<metadata::NodeId> all = {metadata::NodeId(1), metadata::NodeId(2),
                                               metadata::NodeId(3)};
    apply(metadata::AssignReplicas{id, state()->partitions.at(id).partition_epoch, all});
    const metadata::PartitionState& row = state()->partitions.at(id);
    if (row.copies.leader != all[0]) apply(metadata::MoveLeader{id, row.leader_epoch, all[0]});
  }
  void apply(const metadata::Command& command) {
    const auto applied = take(command);
    ASSERT_TRUE(applied) << applied.error().message;
  }

  // Without a quorum nobody learns what becomes of a command, which is nothing.
  void set_quorum(bool has_quorum) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    has_quorum_ = has_quorum;
    changed_.notify_all();
  }
  // Of so many commands from now on nobody learns that they were applied.
  void lose_answers(std::size_t count) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    lost_answers_ = count;
  }
  std::size_t proposals() const EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    return proposals_;
  }

  Result<metadata::StatePtr> propose(const metadata::Command& command) override EXCLUDES(mutex_) {
    {
      const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(200);
      const base::MutexLock lock(mutex_);
      ++proposals_;
      while (!has_quorum_)
        if (!changed_.wait_until(mutex_, deadline))
          return Error{ErrorCode::kUnavailable, "nobody leads the metadata"};
    }
    auto taken = take(command);
    const base::MutexLock lock(mutex_);
    if (lost_answers_ == 0) return taken;
    --lost_answers_;
    return Error{ErrorCode::kTimeout, "no answer"};
  }
  Result<> health() const override { return {}; }
  metadata::StatePtr state() const override EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    return state_;
  }
  metadata::StatePtr wait_beyond(metadata::Version version,
                                 std::chrono::milliseconds timeout) const override
      EXCLUDES(mutex_) {
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    const base::MutexLock lock(mutex_);
    while (state_->version <= version && changed_.wait_until(mutex_, deadline)) {
    }
    return state_;
  }

  Result<metadata::StatePtr> read_state(Deadline) override { return state(); }
  bool leads() const override { return false; }
  Result<metadata::Version> send_heartbeat(const Heartbeat&, Deadline) override {
    return state()->version;
  }
  void set_heartbeat_handler(HeartbeatHandler) override {}

 private:
  Result<metadata::StatePtr> take(const metadata::Command& command) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    state_ =
        std::make_shared<const metadata::State>(TRY(metadata::apply_command(*state_, command)));
    changed_.notify_all();
    return state_;
  }

  mutable base::Mutex mutex_;
  mutable base::CondVar changed_;
  metadata::StatePtr state_ GUARDED_BY(mutex_) = std::make_shared<const metadata::State>();
  bool has_quorum_ GUARDED_BY(mutex_) = true;
  std::size_t proposals_ GUARDED_BY(mutex_) = 0;
  std::size_t lost_answers_ GUARDED_BY(mutex_) = 0;
};

}  // namespace lynxdb::cluster::testing
