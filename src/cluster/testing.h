// For tests: members of one metadata group over real connections of this machine, their disks in
// memory.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "cluster/membership/raft_metadata.h"
#include "platform/io/memory_file.h"
#include "platform/io/port_testing.h"
#include "platform/io/whole_file.h"

namespace lynxdb::cluster::testing {

using std::chrono::milliseconds;
using std::chrono::seconds;

inline Deadline within(milliseconds time) { return std::chrono::steady_clock::now() + time; }

inline std::vector<std::string> free_addresses(std::size_t count) {
  std::vector<std::string> addresses;
  for (std::size_t i = 0; i < count; ++i)
    addresses.push_back("127.0.0.1:" + std::to_string(io::testing::free_port()));
  return addresses;
}

// As `cp -r` does, or a backup of a machine.
inline void copy_files(io::FileSystem& from, io::FileSystem& to, const std::string& directory) {
  ASSERT_TRUE(to.create_directories(directory));
  const std::vector<std::string> names = *from.list(directory);
  for (const std::string& name : names) {
    const std::string path = directory + "/" + name;
    if (from.status(path)->is_directory) {
      copy_files(from, to, path);
    } else {
      ASSERT_TRUE(io::replace_file(to, path, *io::read_file(from, path, 64U << 20U)));
    }
  }
}

// What a cluster left that had so many segments, each with a key of about so many bytes.
inline metadata::State state_with_segments(std::uint64_t segments, std::size_t key_bytes) {
  const metadata::PartitionId partition(0);
  const auto empty = metadata::apply_command({}, metadata::CreateCluster{"old", 4});
  metadata::CommitFlush flush;
  flush.partitions = {{partition, empty->partitions.at(partition).leader_epoch, 0, segments}};
  for (std::uint64_t i = 0; i < segments; ++i) {
    metadata::SegmentEntry segment;
    segment.object_key = std::string(key_bytes, 'x') + std::to_string(i);
    segment.size_bytes = 1;
    segment.rows = 1;
    segment.index = "main";
    segment.parts = {{partition, {i, i + 1}, 1}};
    flush.segments.push_back(std::move(segment));
  }
  auto state = metadata::apply_command(*empty, flush);
  EXPECT_TRUE(state) << state.error().message;
  return *std::move(state);
}

// What the fixtures of both metadata engines share.
template <typename Engine, typename Options>
class EngineTest : public ::testing::Test {
 protected:
  explicit EngineTest(std::size_t nodes)
      : addresses_(free_addresses(nodes)), disks_(nodes), nodes_(nodes) {
    for (std::size_t i = 0; i < nodes; ++i) wipe(i);
  }

  virtual Options options(std::size_t i) const {
    Options options;
    options.directory = "data";
    options.node_name = "node-" + std::to_string(i + 1);
    options.listen = options.advertise = addresses_[i];
    options.partition_count = 4;
    options.propose_timeout = seconds(20);
    return options;
  }

  void start(std::size_t i) { start(i, options(i)); }
  void start(std::size_t i, Options options) {
    auto started = Engine::start(*disks_[i], std::move(options));
    ASSERT_TRUE(started) << started.error().message;
    nodes_[i] = *std::move(started);
  }
  void stop(std::size_t i) { nodes_[i].reset(); }
  void wipe(std::size_t i) {
    disks_[i] = std::make_unique<io::MemoryFileSystem>(base::real_clock());
  }

  metadata::StatePtr formed(std::size_t i) {
    auto state = nodes_[i]->wait_formed(within(seconds(30)));
    EXPECT_TRUE(state) << i << ": " << state.error().message;
    return state ? *state : std::make_shared<const metadata::State>();
  }

  virtual Result<metadata::StatePtr> newest_state(Engine& node) {
    return node.read_state(within(seconds(30)));
  }

  metadata::RegisterNode registration(std::size_t i) {
    metadata::RegisterNode command;
    command.name = options(i).node_name;
    command.incarnation = nodes_[i]->incarnation();
    command.roles = metadata::kAllRoles;
    command.raft_id = nodes_[i]->member_id();
    command.cluster_address = addresses_[i];
    return command;
  }
  Result<metadata::StatePtr> register_node(std::size_t i) {
    metadata::RegisterNode command = registration(i);
    const auto state = TRY(newest_state(*nodes_[i]));
    if (const auto* entry = metadata::find_node(*state, command.name))
      command.expected_epoch = entry->epoch;
    return nodes_[i]->propose(metadata::Command(command));
  }

  // Until every running node has the newest state.
  void expect_agreement() {
    std::optional<std::uint64_t> hash;
    for (const auto& node : nodes_) {
      if (node == nullptr) continue;
      auto state = newest_state(*node);
      ASSERT_TRUE(state) << state.error().message;
      if (hash) EXPECT_EQ(metadata::state_hash(**state), *hash);
      hash = metadata::state_hash(**state);
    }
  }

  std::vector<std::string> addresses_;
  std::vector<std::unique_ptr<io::MemoryFileSystem>> disks_;
  std::vector<std::unique_ptr<Engine>> nodes_;
};

class ClusterTest : public EngineTest<RaftMetadata, RaftMetadataOptions> {
 protected:
  ClusterTest() : EngineTest(5) {}

  // The first three nodes are the seeds.
  RaftMetadataOptions options(std::size_t i) const override {
    RaftMetadataOptions options = EngineTest::options(i);
    options.seeds.assign(addresses_.begin(), addresses_.begin() + 3);
    return options;
  }

  // As a node that serves: registered, and not fenced.
  void go_live(std::size_t i) {
    const auto state = register_node(i);
    ASSERT_TRUE(state) << state.error().message;
    const auto* entry = metadata::find_node(**state, options(i).node_name);
    ASSERT_TRUE(nodes_[i]->propose(metadata::UnfenceNode{entry->id, entry->epoch}));
  }

  // The member that leads, waiting for one.
  std::size_t leader() {
    const Deadline deadline = within(seconds(30));
    while (std::chrono::steady_clock::now() < deadline) {
      for (std::size_t i = 0; i < nodes_.size(); ++i) {
        if (nodes_[i] == nullptr) continue;
        const auto view = nodes_[i]->view();
        if (view && view->role == raft::Role::kLeader) return i;
      }
      std::this_thread::yield();
    }
    ADD_FAILURE() << "nobody leads";
    return 0;
  }
};

}  // namespace lynxdb::cluster::testing
