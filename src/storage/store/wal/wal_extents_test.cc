// The extents of a log follow its truncations and resets, and damage is reported, not hidden.
#include "storage/store/wal/wal_extents.h"

#include <gtest/gtest.h>

#include <vector>

#include "platform/io/fault_file.h"
#include "platform/io/record_log.h"
#include "storage/store/wal/wal_files.h"
#include "storage/store/wal/wal_record.h"

namespace lynxdb::storage {
namespace {

WalBatch batch_at_offset(std::uint32_t partition, metadata::Offset base) {
  WalBatch batch;
  batch.partition = metadata::PartitionId(partition);
  batch.leader_epoch = 1;
  batch.base_offset = base;
  batch.count = 10;
  batch.payload = "events";
  return batch;
}

TEST(WalExtents, FollowTheRecordsOfEachPartition) {
  using metadata::PartitionId;
  io::FaultFileSystem files;
  EXPECT_TRUE(read_wal_extents(files, "wal")->partitions.empty());
  ASSERT_TRUE(files.create_directories("wal"));
  auto log = *io::RecordLogWriter::create(files, wal_path("wal", 1), io::LogKind::kWal, 1, 7);
  const std::vector<WalRecord> records = {
      batch_at_offset(0, 30),     batch_at_offset(0, 40), WalTruncated{PartitionId(0), 40},
      batch_at_offset(1, 0),      batch_at_offset(1, 50), batch_at_offset(2, 0),
      WalRemoved{PartitionId(2)}, batch_at_offset(3, 0),  WalReset{PartitionId(3), 90, {}, {}}};
  for (const WalRecord& record : records) {
    std::string bytes;
    const std::uint8_t type = encode(record, bytes);
    const io::RecordParts parts{type, bytes};
    ASSERT_TRUE(log.append({&parts, 1}));
  }
  const WalExtents extents = *read_wal_extents(files, "wal");
  const std::map<PartitionId, metadata::OffsetRange> expected = {
      {PartitionId(0), {30, 40}}, {PartitionId(1), {50, 60}}, {PartitionId(3), {90, 90}}};
  EXPECT_EQ(extents.partitions, expected);
  EXPECT_EQ(extents.damage, "");
  files.flip_bit(wal_path("wal", 1), 400);
  EXPECT_NE(read_wal_extents(files, "wal")->damage, "");
}

}  // namespace
}  // namespace lynxdb::storage
