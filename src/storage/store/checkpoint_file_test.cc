// Checkpoints come back as they were saved, and any damage to their file is noticed.
#include "storage/store/checkpoint_file.h"

#include <gtest/gtest.h>

#include "platform/io/fault_file.h"

namespace lynxdb::storage {
namespace {

replication::Checkpoints two_checkpoints() {
  return {{metadata::PartitionId(0), {1ULL << 40U, 7, 1, {{2, 5}, {4, 9}}}},
          {metadata::PartitionId(29), {3, 2, 0}}};
}

TEST(CheckpointFile, SurvivesAPowerLossAndIsEmptyBeforeTheFirstSave) {
  io::FaultFileSystem disk;
  ASSERT_TRUE(disk.create_directories("data"));
  EXPECT_TRUE(read_checkpoints(disk, "data").value().empty());
  ASSERT_TRUE(write_checkpoints(disk, "data", two_checkpoints()));
  disk.crash();
  EXPECT_EQ(read_checkpoints(disk, "data").value(), two_checkpoints());
}

TEST(CheckpointFile, KeepsTheNewestEpochsThatFit) {
  replication::Checkpoints many;
  for (std::uint32_t id = 0; id < 32'768; ++id)
    many[metadata::PartitionId(id)] = {20, 7, 0, {{2, 5}, {3, 6}, {4, 9}}};
  io::FaultFileSystem disk;
  ASSERT_TRUE(disk.create_directories("data"));
  ASSERT_TRUE(write_checkpoints(disk, "data", many));
  EXPECT_EQ(read_checkpoints(disk, "data").value().at(metadata::PartitionId(9)),
            (replication::Checkpoint{20, 7, 0, {{4, 9}}}));
}

TEST(CheckpointFile, RefusesEveryFlippedOrTruncatedByte) {
  const std::string bytes = encode_checkpoints(two_checkpoints());
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    std::string flipped = bytes;
    flipped[i] ^= 1;
    EXPECT_FALSE(decode_checkpoints(flipped)) << i;
    EXPECT_FALSE(decode_checkpoints(bytes.substr(0, i))) << i;
  }
}

}  // namespace
}  // namespace lynxdb::storage
