// For tests: the files of one member of a cluster of three, written without running it.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "cluster/membership/member_files.h"
#include "consensus/metadata/testing.h"
#include "consensus/raft/testing.h"

namespace lynxdb::cluster::testing {

// Nodes a, b and c share one partition, of which 10 events are flushed. Only the last command
// flushes.
inline std::vector<metadata::Command> three_node_history() {
  std::vector<metadata::Command> history{metadata::CreateCluster{"test-cluster", 1, 3, 2}};
  std::vector<metadata::NodeId> nodes;
  for (const char* name : {"a", "b", "c"}) {
    const auto number = static_cast<std::uint32_t>(nodes.size() + 1);
    nodes.emplace_back(number);
    metadata::RegisterNode registration;
    registration.name = registration.cluster_address = name;
    registration.incarnation = 100 + number;
    registration.roles = metadata::kAllRoles;
    registration.raft_id = number;
    history.emplace_back(registration);
    history.emplace_back(metadata::UnfenceNode{nodes.back(), 1});
  }
  history.emplace_back(metadata::AssignReplicas{metadata::PartitionId(0), 1, nodes});
  metadata::CommitFlush flush = metadata::flush_of(0, 10, {metadata::segment_of("first", 0, 10)});
  flush.partitions[0].leader_epoch = 2;
  history.emplace_back(flush);
  return history;
}

inline metadata::State state_after(const std::vector<metadata::Command>& history) {
  metadata::State state;
  for (const metadata::Command& command : history)
    state = metadata::apply_command(state, command).value();
  return state;
}

// Node a, in "data". No entry is marked as committed.
inline void write_member_files(io::FileSystem& files,
                               const std::vector<metadata::Command>& history) {
  auto member = open_member_files(files, "data");
  ASSERT_TRUE(member);
  ASSERT_TRUE(save_identity(files, "data", {"a", 101, "test-cluster"}));
  ASSERT_TRUE(save_member_id(files, "data/raft", raft::NodeId(1)));
  ASSERT_TRUE(member->opened.disk->found(raft::testing::members({1, 2, 3})));
  raft::Ready ready;
  ready.must_sync = true;
  ready.hard_state = raft::HardState{raft::Term(1), raft::NodeId(1), 0};
  for (const metadata::Command& command : history) {
    std::string bytes;
    metadata::encode(command, bytes);
    ready.entries.push_back({ready.entries.size() + 1, raft::Term(1), raft::EntryKind::kCommand,
                             raft::testing::payload(bytes)});
  }
  ASSERT_TRUE(member->opened.disk->write(ready));
}

}  // namespace lynxdb::cluster::testing
