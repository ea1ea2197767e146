// A replica refuses a log that it cannot make sense of, and --accept-log-damage always lets it
// start.
#include "storage/store/recovery.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "storage/store/replicated_testing.h"

namespace lynxdb::storage::testing {
namespace {

class DamagedReplica : public ::testing::Test {
 protected:
  DamagedReplica() {
    node_.close();
    node_.options.wal.file_bytes_max = 1;
    node_.open();
    node_.lead(2);
    // Otherwise the epoch's record may be written together with the first batch.
    EXPECT_TRUE(node_.replicator->wait_durable(0, 0));
    for (const char* id : {"a", "b", "c", "d"}) node_.append_and_commit({id});
    node_.store.reset();
  }

  std::vector<std::string> files() { return node_.disk.list("data/wal").value(); }

  void expect_refusal_then_empty_log() {
    const std::size_t file_count = files().size();
    const auto refused = recover(node_.options, node_.disk, *node_.metadata);
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().suggestion, ::testing::HasSubstr("--accept-log-damage"));
    node_.options.accept_log_damage = true;
    EXPECT_TRUE(recover(node_.options, node_.disk, *node_.metadata).value().partitions.empty());
    const auto is_kept = [](const std::string& name) { return name.ends_with(".damaged"); };
    EXPECT_EQ(static_cast<std::size_t>(std::ranges::count_if(files(), is_kept)), file_count);
    node_.options.accept_log_damage = false;
    EXPECT_TRUE(recover(node_.options, node_.disk, *node_.metadata));
  }

  ClusterNode node_;
};

// The epoch and each batch have a file. Without the third batch, the first two are kept.
TEST_F(DamagedReplica, AFileIsMissingInTheMiddle) {
  ASSERT_EQ(files().size(), 5U);
  ASSERT_TRUE(node_.disk.remove("data/wal/" + files()[3]));
  ASSERT_FALSE(recover(node_.options, node_.disk, *node_.metadata));
  for (const bool accepts : {true, false}) {
    node_.options.accept_log_damage = accepts;
    const auto recovered = recover(node_.options, node_.disk, *node_.metadata);
    ASSERT_TRUE(recovered) << recovered.error().message;
    EXPECT_EQ(recovered->partitions.at(kOnly).log_end(), 2U);
  }
  EXPECT_THAT(files(), ::testing::Contains(::testing::EndsWith(".damaged")));
}

TEST_F(DamagedReplica, TheFirstFilesAreMissing) {
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(node_.disk.remove("data/wal/" + files()[0]));
  expect_refusal_then_empty_log();
}

TEST_F(DamagedReplica, TheSnapshotOfBatchIdsIsGarbage) {
  node_.disk.set_contents("data/wal/dedup", "garbage");
  expect_refusal_then_empty_log();
}

}  // namespace
}  // namespace lynxdb::storage::testing
