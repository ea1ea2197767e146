// For tests: members of one metadata group over real connections of this machine, their disks in
// memory.
#pragma once

#include <gtest/gtest.h>

#include <atomic>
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

// Files in memory on a disk that can stop answering for a while.
class HangingFileSystem final : public io::FileSystem {
 public:
  void hang(bool hangs) { hangs_ = hangs; }

  Result<std::unique_ptr<io::File>> open(const std::string& path, io::OpenMode mode) override {
    return std::make_unique<HangingFile>(*this, TRY(files_.open(path, mode)));
  }
  Result<> rename(const std::string& from, const std::string& to) override {
    return files_.rename(from, to);
  }
  Result<> remove(const std::string& path) override { return files_.remove(path); }
  Result<> create_directories(const std::string& path) override {
    return files_.create_directories(path);
  }
  Result<std::vector<std::string>> list(const std::string& directory) override {
    return files_.list(directory);
  }
  Result<io::FileStatus> status(const std::string& path) override { return files_.status(path); }

 private:
  class HangingFile final : public io::File {
   public:
    HangingFile(const HangingFileSystem& disk, std::unique_ptr<io::File> file)
        : disk_(disk), file_(std::move(file)) {}
    Result<std::size_t> read_at(std::uint64_t offset, std::span<std::byte> out) override {
      return file_->read_at(offset, out);
    }
    Result<> append(std::string_view bytes) override {
      while (disk_.hangs_) std::this_thread::sleep_for(milliseconds(1));
      return file_->append(bytes);
    }
    Result<> truncate(std::uint64_t size_bytes) override { return file_->truncate(size_bytes); }
    Result<> sync() override { return file_->sync(); }
    Result<std::uint64_t> size() override { return file_->size(); }

   private:
    const HangingFileSystem& disk_;
    std::unique_ptr<io::File> file_;
  };

  io::MemoryFileSystem files_{base::real_clock()};
  std::atomic<bool> hangs_{false};
};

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

class ClusterTest : public ::testing::Test {
 protected:
  explicit ClusterTest(std::size_t seeds = 3)
      : addresses_(free_addresses(seeds + 2)), seeds_(seeds) {
    for (std::size_t i = 0; i < addresses_.size(); ++i)
      disks_.push_back(std::make_unique<io::MemoryFileSystem>(base::real_clock()));
    nodes_.resize(addresses_.size());
  }

  RaftMetadataOptions options(std::size_t i) const {
    RaftMetadataOptions options;
    options.directory = "data";
    options.node_name = "node-" + std::to_string(i + 1);
    options.seeds.assign(addresses_.begin(), addresses_.begin() + static_cast<long>(seeds_));
    options.listen = options.advertise = addresses_[i];
    options.partition_count = 4;
    options.propose_timeout = seconds(20);
    return options;
  }

  void start(std::size_t i) { start(i, options(i)); }
  void start(std::size_t i, RaftMetadataOptions options) {
    auto started = RaftMetadata::start(*disks_[i], std::move(options));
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

  metadata::RegisterNode registration(std::size_t i) {
    metadata::RegisterNode command;
    command.name = options(i).node_name;
    command.incarnation = nodes_[i]->incarnation();
    command.roles = metadata::kAllRoles;
    command.raft_id = nodes_[i]->raft_id().value();
    command.cluster_address = addresses_[i];
    return command;
  }
  Result<metadata::StatePtr> register_node(std::size_t i) {
    metadata::RegisterNode command = registration(i);
    const auto state = TRY(nodes_[i]->read_state(within(seconds(30))));
    if (const auto* entry = metadata::find_node(*state, command.name))
      command.expected_epoch = entry->epoch;
    return nodes_[i]->propose(metadata::Command(command));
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

  // Until every running node has the newest state.
  void expect_agreement() {
    std::optional<std::uint64_t> hash;
    for (const auto& node : nodes_) {
      if (node == nullptr) continue;
      auto state = node->read_state(within(seconds(30)));
      ASSERT_TRUE(state) << state.error().message;
      if (hash) EXPECT_EQ(metadata::state_hash(**state), *hash);
      hash = metadata::state_hash(**state);
    }
  }

  std::vector<std::string> addresses_;
  std::size_t seeds_;
  std::vector<std::unique_ptr<io::MemoryFileSystem>> disks_;
  std::vector<std::unique_ptr<RaftMetadata>> nodes_;
};

}  // namespace lynxdb::cluster::testing
