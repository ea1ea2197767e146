// The files that killed clients of 0.11.0 left behind are read whole, and damage is noticed.
#include "ingest/progress/old_formats.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "platform/io/whole_file.h"
#include "progress.pb.h"

namespace lynxdb::progress {
namespace {

using ::testing::ElementsAre;

std::string recorded(const std::string& name) {
  return *io::read_file(io::posix(), LYNXDB_SOURCE_DIR "/fuzz/corpus/progress/" + name, 4096);
}

Progress read_with(OldReader reader, const std::string& bytes) {
  Progress out;
  EXPECT_TRUE(reader(bytes, out));
  return out;
}

TEST(OldFormats, AJournalHasItsRunAndItsEndsButNoTornOne) {
  const std::string bytes = recorded("0.11.0-journal");
  const SentFile file = read_with(read_old_journal, bytes + "\2\1").sent(0);
  EXPECT_EQ(file.run(), "18f7e548c1efbe08f43c236367b1c6dc");
  EXPECT_EQ(file.begun_ns(), 0x18f7e548c1efbe08);
  EXPECT_THAT(file.ends(), ElementsAre(1));
  EXPECT_TRUE(read_with(read_old_journal, bytes.substr(0, 31)).sent().empty());
  Progress out;
  EXPECT_FALSE(read_old_journal("x" + bytes, out));
}

TEST(OldFormats, BundlesHaveTheirFilesExceptForgottenOnes) {
  const std::string bytes = recorded("0.11.0-bundles");
  const Progress all = read_with(read_old_bundles, bytes + "torn");
  ASSERT_EQ(all.sent_size(), 4);
  EXPECT_THAT(all.committed_bundles(), ElementsAre(0x3c858e0d3bb154df));
  const SentFile& file = all.sent(3);
  EXPECT_EQ(file.bundle(), 0x88dd4daa85714d5d);
  EXPECT_EQ(file.position() + all.sent(2).position(), 1U);
  EXPECT_EQ(file.bundle_files(), 2U);
  EXPECT_EQ(file.lines_hash(), 0x008115c4870c946fU);
  EXPECT_EQ(file.begun_ns(), 0x18f7e548c1efbe08);
  EXPECT_THAT(file.ends(), ElementsAre(1));
  EXPECT_EQ(read_with(read_old_bundles, bytes + "\3" + bytes.substr(1, 47)).sent_size(), 3);
}

TEST(OldFormats, PositionsHaveTheirPendingBatch) {
  const Progress state = read_with(read_old_positions, recorded("0.11.0-positions"));
  EXPECT_EQ(state.since_ns(), 0x18f7e548d42ef047);
  EXPECT_EQ(state.positions(0).source(), "/tmp/p/a");
  EXPECT_EQ(state.positions(0).offset(), 8U);
  EXPECT_EQ(state.positions(0).tail_crc(), 0xd53bd354U);
  const Batch& batch = state.pending(0);
  EXPECT_EQ(batch.id(), "follow-1cbb089e13f339fbcbf41aa5c47a4547");
  EXPECT_EQ(batch.end(), 8U);
  EXPECT_EQ(batch.labels(1).name() + batch.labels(1).value(), "X-Hosth");
  EXPECT_EQ(batch.text(), "{\"n\":1}\n");
}

TEST(OldFormats, TheSecondVersionOfPositionsHasRotatedPathsAndFragments) {
  const Progress state = read_with(read_old_positions, recorded("state2"));
  EXPECT_EQ(state.positions(0).rotated_path(), "/l/old/a.log.1");
  EXPECT_EQ(state.fragments(0).end(), 32U);
  EXPECT_EQ(state.fragments(0).text(), "2026-01-15T10:00:00Z stdout P a\n");
}

TEST(OldFormats, AnImportHasItsCursorsAroundThePendingBatch) {
  const Progress job = read_with(read_old_cursor, recorded("0.11.0-import"));
  ImportCursor cursor;
  ASSERT_TRUE(cursor.ParseFromString(job.cursor()));
  EXPECT_EQ(cursor.events(), 1U);
  ASSERT_TRUE(cursor.ParseFromString(job.next_cursor()));
  EXPECT_EQ(cursor.from_ns(), 1'799'000'000'000'000'000);
  EXPECT_EQ(cursor.slice_to_ns(), 1'799'000'060'000'000'000);
  EXPECT_EQ(cursor.spool_bytes(), 183U);
  EXPECT_EQ(cursor.sent_bytes(), 122U);
  EXPECT_EQ(job.pending(0).id(), "resume-4151979d86989d7d2721fefa09a7173e");
  EXPECT_EQ(job.pending(0).labels(1).value(), "import-d8cf3e55");
}

TEST(OldFormats, ABucketHasItsLedgerAndTheObjectBeingLoaded) {
  const Progress job = read_with(read_old_cursor, recorded("0.11.0-object"));
  Object object;
  ASSERT_TRUE(object.ParseFromString(job.next_cursor()));
  EXPECT_EQ(object.line(), 2U);
  EXPECT_FALSE(object.is_done());
  EXPECT_EQ(job.pending(0).text(), "two\n");

  const std::string bytes = recorded("0.11.0-ledger");
  const Progress ledger = read_with(read_old_ledger, bytes + "torn");
  EXPECT_EQ(ledger.horizon_ns(), 0x18f767e2cf8a0000);
  EXPECT_EQ(ledger.forgotten_by_day().at(18262), 1U);  // 2020-01-01
  ASSERT_EQ(ledger.objects_size(), 1);
  EXPECT_EQ(ledger.objects(0).key_hash(), 0x44b026b74216712dU);
  EXPECT_TRUE(ledger.objects(0).is_done());
  Progress out;
  EXPECT_FALSE(read_old_ledger(bytes + "torn" + bytes.substr(31), out));
}

TEST(OldFormats, NoBitOfAFileWithAChecksumCanChange) {
  for (const auto& [name, reader] :
       {std::pair("0.11.0-positions", &read_old_positions), {"0.11.0-import", &read_old_cursor}}) {
    const std::string whole = recorded(name);
    for (std::size_t at = 0; at < whole.size(); ++at) {
      std::string flipped = whole;
      flipped[at] ^= 4;
      Progress out;
      EXPECT_FALSE(reader(flipped, out)) << name << at;
      EXPECT_FALSE(reader(whole.substr(0, at), out)) << name << at;
    }
  }
}

}  // namespace
}  // namespace lynxdb::progress
