// Disk work runs in order, a backlog is merged without changing what is stored, and a failure ends
// all further work.
#include "cluster/consensus/raft_disk_queue.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <utility>
#include <vector>

#include "consensus/raft/testing.h"
#include "platform/io/fault_file.h"

namespace lynxdb::cluster {
namespace {

// Work that is queued before finish() is a backlog, as behind a stalled disk.
class RaftDiskBacklog : public ::testing::Test {
 protected:
  RaftDisk::Opened open() { return RaftDisk::open(files_, {.directory = "raft"}).value(); }

  void write(std::uint64_t term, std::initializer_list<raft::Index> indexes) {
    raft::Ready ready;
    ready.sequence = ++sequence_;
    ready.must_sync = true;
    ready.hard_state = raft::HardState{raft::Term(term), raft::kNobody, 0};
    for (const raft::Index index : indexes)
      ready.entries.push_back(raft::testing::command(index, term));
    queue_.write(ready);
  }
  void finish() {
    queue_.start();
    queue_.stop();
  }
  std::vector<std::uint64_t> terms_after_power_loss() {
    files_.crash();
    std::vector<std::uint64_t> terms;
    for (const raft::Entry& entry : open().restored.entries) terms.push_back(entry.term.value());
    return terms;
  }

  io::FaultFileSystem files_;
  std::uint64_t sequence_ = 0;
  std::vector<std::uint64_t> written_;
  int failures_ = 0;
  RaftDiskQueue queue_{
      open().disk,
      {.written = [this](const raft::Ready& ready) { written_.push_back(ready.sequence); },
       .failed = [this](const Error&) { ++failures_; }}};
};

TEST_F(RaftDiskBacklog, IsWrittenWithOneSync) {
  write(1, {1, 2});
  write(2, {});
  write(2, {3});
  finish();
  EXPECT_THAT(written_, ::testing::ElementsAre(3));
  EXPECT_THAT(terms_after_power_loss(), ::testing::ElementsAre(1, 1, 2));
  EXPECT_EQ(open().restored.hard_state.term, raft::Term(2));
}

TEST_F(RaftDiskBacklog, KeepsATruncationInItsPlace) {
  write(1, {1, 2, 3});
  write(2, {2});
  finish();
  EXPECT_THAT(written_, ::testing::ElementsAre(1, 2));
  EXPECT_THAT(terms_after_power_loss(), ::testing::ElementsAre(1, 2));
}

TEST_F(RaftDiskBacklog, IsNotMergedAcrossAJob) {
  write(1, {1});
  queue_.submit([this](RaftDisk&) -> Result<> {
    written_.push_back(0);
    return {};
  });
  write(1, {2});
  finish();
  EXPECT_THAT(written_, ::testing::ElementsAre(1, 0, 2));
}

TEST_F(RaftDiskBacklog, EndsAtTheFirstFailure) {
  write(1, {1});
  write(2, {1});
  files_.fail_sync(0);
  finish();
  EXPECT_EQ(failures_, 1);
  EXPECT_THAT(written_, ::testing::IsEmpty());
}

TEST_F(RaftDiskBacklog, BecomesFull) {
  for (raft::Index index = 1; index <= 100'000 && !queue_.is_full(); ++index) write(1, {index});
  EXPECT_TRUE(queue_.is_full());
}

}  // namespace
}  // namespace lynxdb::cluster
