// Salvaged records come back byte for byte, and a crash never leaves a partial file.
#include "storage/store/salvage_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>

#include "platform/io/fault_file.h"

namespace lynxdb::storage {
namespace {

constexpr metadata::PartitionId kSalvaged{3};

// A log of batches with ten events each, read one at a time.
Result<std::vector<replication::Batch>> read_tens(metadata::OffsetRange offsets) {
  const std::string payload = "events from " + std::to_string(offsets.begin);
  WalBatch batch;
  batch.partition = kSalvaged;
  batch.leader_epoch = 2;
  batch.base_offset = offsets.begin;
  batch.count = 10;
  batch.payload = payload;
  auto record = std::make_shared<std::string>();
  encode(batch, *record);
  return std::vector<replication::Batch>{{offsets.begin, 10, 2, record}};
}

Result<std::vector<std::string>> salvaged_payloads(const SalvageFiles& files,
                                                   const SalvageFile& file) {
  std::vector<std::string> payloads;
  TRY(files.read(file, [&](const WalBatch& batch, const replication::Payload&) -> Result<> {
    payloads.emplace_back(batch.payload);
    return {};
  }));
  return payloads;
}

TEST(SalvageFiles, KeepsWholeBatchesFromTheOneThatHoldsTheOffset) {
  io::FaultFileSystem disk;
  SalvageFiles files(disk, "data");
  EXPECT_TRUE(files.list().value().empty());
  const SalvageFile file = files.save(kSalvaged, {0, 30}, 15, read_tens).value();
  EXPECT_EQ(file, (SalvageFile{kSalvaged, 2, {10, 30}}));
  disk.set_contents("data/salvage/notes.txt", "");
  disk.crash();
  EXPECT_THAT(files.list().value(), ::testing::ElementsAre(file));
  EXPECT_THAT(salvaged_payloads(files, file).value(),
              ::testing::ElementsAre("events from 10", "events from 20"));
  ASSERT_TRUE(files.remove(file));
  disk.crash();
  EXPECT_TRUE(files.list().value().empty());
}

TEST(SalvageFiles, ACrashAtAnyStepLeavesAWholeFileOrNone) {
  for (std::uint64_t steps = 0;; ++steps) {
    io::FaultFileSystem disk;
    SalvageFiles files(disk, "data");
    disk.stop_after(steps);
    const bool is_saved = files.save(kSalvaged, {0, 30}, 0, read_tens).has_value();
    disk.crash_torn(steps);
    const std::vector<SalvageFile> found = files.list().value();
    for (const SalvageFile& file : found)
      EXPECT_EQ(salvaged_payloads(files, file).value().size(), 3U);
    ASSERT_TRUE(files.save(kSalvaged, {0, 30}, 0, read_tens));
    EXPECT_EQ(files.list().value().size(), 1U);
    if (is_saved) break;
  }
}

TEST(SalvageFiles, ADamagedLastRecordIsAnError) {
  io::FaultFileSystem disk;
  SalvageFiles files(disk, "data");
  const SalvageFile file = files.save(kSalvaged, {0, 30}, 0, read_tens).value();
  const std::string path = "data/salvage/" + file.name();
  disk.flip_bit(path, disk.contents(path).size() * 8 - 1);
  EXPECT_EQ(salvaged_payloads(files, file).error().code, ErrorCode::kCorruption);
}

}  // namespace
}  // namespace lynxdb::storage
