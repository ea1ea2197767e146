// A node notices at its start that its disk has lost committed records.
#include "node/cluster/log_checkpoints.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <thread>

#include "platform/base/thread.h"
#include "platform/io/fault_file.h"

namespace lynxdb::node {
namespace {

class SavedCheckpoints : public ::testing::Test {
 protected:
  static constexpr metadata::PartitionId kSaved{4};

  SavedCheckpoints() {
    EXPECT_TRUE(disk_.create_directories("data"));
    save({{kSaved, {10, 2}}});
  }

  void save(const replication::Checkpoints& checkpoints) {
    checkpoints_.save([&] { return checkpoints; });
  }

  static RestoredLogs log_to(metadata::Offset end) {
    return {{kSaved, {.log_end = end, .epochs = {{2, 0}}}}};
  }

  io::FaultFileSystem disk_;
  std::vector<std::string> lines_;
  LogCheckpoints checkpoints_{
      disk_, "data", [this](base::Severity, std::string_view line) { lines_.emplace_back(line); }};
};

TEST_F(SavedCheckpoints, AWholeLogLearnsWhatIsCommitted) {
  RestoredLogs logs = log_to(12);
  EXPECT_TRUE(checkpoints_.verify(logs, false));
  EXPECT_EQ(logs.at(kSaved).high_watermark, 10U);
  EXPECT_TRUE(lines_.empty());
}

TEST_F(SavedCheckpoints, AShortOrMissingLogIsDamaged) {
  for (RestoredLogs logs : {log_to(8), RestoredLogs()}) {
    EXPECT_FALSE(checkpoints_.verify(logs, false));
    EXPECT_EQ(logs.at(kSaved).missing->committed, 10U);
    EXPECT_THAT(lines_.back(), ::testing::HasSubstr("data/wal has lost committed events"));
  }
}

TEST_F(SavedCheckpoints, ASaveInProgressDoesNotBringBackARemovedReplica) {
  base::Thread removal;
  checkpoints_.save([&] {
    removal = base::Thread([this] { save({}); });
    std::this_thread::sleep_for(std::chrono::milliseconds(20));  // A chance to overtake.
    return replication::Checkpoints{{kSaved, {12, 2}}};
  });
  removal.join();
  RestoredLogs logs;
  EXPECT_TRUE(checkpoints_.verify(logs, false));
  EXPECT_TRUE(logs.empty());
}

TEST_F(SavedCheckpoints, APowerLossExplainsAShortLog) {
  RestoredLogs logs = log_to(8);
  EXPECT_TRUE(checkpoints_.verify(logs, true));
  EXPECT_FALSE(logs.at(kSaved).missing);
  EXPECT_THAT(lines_, ::testing::ElementsAre(::testing::HasSubstr("power loss")));
}

TEST_F(SavedCheckpoints, AnUnreadableFileDoesNotCountAsEmpty) {
  disk_.flip_bit("data/high-watermarks", 80);
  RestoredLogs logs = log_to(12);
  EXPECT_FALSE(checkpoints_.verify(logs, false));
}

TEST_F(SavedCheckpoints, AFailedSaveIsLoggedOnceAndRepeated) {
  disk_.set_free_bytes(0);
  for (int i = 0; i < 3; ++i) save({{kSaved, {12, 2}}});
  EXPECT_EQ(lines_.size(), 1U);
  disk_.set_free_bytes(1'000'000);
  save({{kSaved, {12, 2}}});
  RestoredLogs logs = log_to(12);
  EXPECT_TRUE(checkpoints_.verify(logs, false));
  EXPECT_EQ(logs.at(kSaved).high_watermark, 12U);
}

}  // namespace
}  // namespace lynxdb::node
