// Replacing a file is all or nothing, wherever a crash comes.
#include "platform/io/whole_file.h"

#include <gtest/gtest.h>

#include "platform/io/fault_file.h"

namespace lynxdb::io {
namespace {

TEST(WholeFile, ReadsWhatWasWritten) {
  FaultFileSystem disk;
  ASSERT_TRUE(replace_file(disk, "f", "old"));
  ASSERT_TRUE(replace_file(disk, "f", "new"));
  EXPECT_EQ(*read_file(disk, "f", 3), "new");
  EXPECT_EQ(read_file(disk, "f", 2).error().code, ErrorCode::kOutOfBudget);
  EXPECT_EQ(read_file(disk, "g", 2).error().code, ErrorCode::kNotFound);
}

TEST(WholeFile, ReadsARangeUpToTheEnd) {
  FaultFileSystem disk;
  disk.set_contents("f", "abcdef");
  const auto file = disk.open("f", OpenMode::kRead).value();
  EXPECT_EQ(*read_bytes(*file, 1, 2), "bc");
  EXPECT_EQ(*read_bytes(*file, 4, 9), "ef");
  disk.crash();
  EXPECT_EQ(read_bytes(*file, 0, 1).error().code, ErrorCode::kIo);
}

TEST(WholeFile, ACopyIsDurableAndReplacesNothing) {
  FaultFileSystem disk;
  const std::string bytes(600'000, 'x');
  disk.set_contents("f", bytes);
  ASSERT_TRUE(copy_file(disk, "f", "g"));
  disk.crash();
  EXPECT_EQ(disk.contents("g"), bytes);
  EXPECT_EQ(copy_file(disk, "f", "g").error().code, ErrorCode::kConflict);
  EXPECT_EQ(copy_file(disk, "missing", "h").error().code, ErrorCode::kNotFound);
}

TEST(WholeFile, RemovalOverlooksOnlyAMissingFile) {
  FaultFileSystem disk;
  EXPECT_TRUE(remove_if_present(disk, "f"));
  disk.set_contents("f", "x");
  disk.fail_removal(0);
  EXPECT_EQ(remove_if_present(disk, "f").error().code, ErrorCode::kIo);
  EXPECT_TRUE(remove_if_present(disk, "f"));
  EXPECT_FALSE(disk.exists("f"));
}

TEST(WholeFile, HasTheOldBytesOrTheNewOnesAfterACrashAtAnyStep) {
  for (std::uint64_t step = 0;; ++step) {
    SCOPED_TRACE(step);
    FaultFileSystem disk;
    ASSERT_TRUE(replace_file(disk, "f", "old"));
    disk.stop_after(step);
    const bool done = replace_file(disk, "f", "new").has_value();
    disk.crash_torn(step);
    EXPECT_EQ(*read_file(disk, "f", 9), done ? "new" : "old");
    ASSERT_TRUE(replace_file(disk, "f", "newer"));
    if (done) break;
  }
}

}  // namespace
}  // namespace lynxdb::io
