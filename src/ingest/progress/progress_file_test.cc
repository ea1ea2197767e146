// What was saved survives any crash, and damage is never taken for less progress.
#include "ingest/progress/progress_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

#include "platform/io/fault_file.h"
#include "platform/io/whole_file.h"

namespace lynxdb::progress {
namespace {

class ProgressFile : public ::testing::Test {
 protected:
  static Progress with_line(std::uint64_t line) {
    Progress progress;
    progress.add_objects()->set_line(line);
    return progress;
  }
  Result<std::optional<Progress>> read() { return load(disk_, "/p", read_old_ledger, "remedy"); }

  io::FaultFileSystem disk_;
};

TEST_F(ProgressFile, HasTheBytesOfItsFormatPage) {
  EXPECT_FALSE(read().value());
  Progress first;
  first.set_cursor("ab");
  Progress last = with_line(8);
  last.mutable_objects(0)->set_is_done(true);
  ASSERT_TRUE(replace(disk_, "/p", first));
  ASSERT_TRUE(append(disk_, "/p", with_line(7)));
  ASSERT_TRUE(append(disk_, "/p", last));
  EXPECT_EQ(disk_.contents("/p"),
            *io::read_file(io::posix(), LYNXDB_SOURCE_DIR "/fuzz/corpus/progress/frames", 100));
  const Progress all = **read();
  EXPECT_EQ(all.cursor(), "ab");
  EXPECT_EQ(all.objects_size(), 2);
}

TEST_F(ProgressFile, KeepsEveryFinishedChangeThroughAPowerCut) {
  for (std::uint64_t seed = 0; seed < 400; ++seed) {
    ASSERT_TRUE(replace(disk_, "/p", with_line(0)));
    disk_.stop_after(seed % 14);
    std::uint64_t saved = 0;
    if (replace(disk_, "/p", with_line(1)))
      for (saved = 1; append(disk_, "/p", with_line(saved + 1));) ++saved;
    disk_.crash_torn(seed);
    const Progress found = **read();
    const std::uint64_t last = found.objects().rbegin()->line();
    EXPECT_THAT(last, ::testing::AnyOf(saved, saved + 1)) << seed;
    EXPECT_EQ(static_cast<std::uint64_t>(found.objects_size()), std::max<std::uint64_t>(last, 1));
  }
}

TEST_F(ProgressFile, RefusesDamageBeforeTheLastAppend) {
  ASSERT_TRUE(replace(disk_, "/p", with_line(1)));
  const std::size_t first_bytes = disk_.contents("/p").size();
  ASSERT_TRUE(append(disk_, "/p", with_line(2)));
  const std::size_t guarded_bytes = disk_.contents("/p").size();
  ASSERT_TRUE(append(disk_, "/p", with_line(3)));
  const std::string whole = disk_.contents("/p");
  for (std::size_t bit = 0; bit < guarded_bytes * 8; ++bit) {
    disk_.set_contents("/p", whole);
    disk_.flip_bit("/p", bit);
    EXPECT_FALSE(read()) << bit;
  }
  for (std::size_t size = 0; size < whole.size(); ++size) {
    disk_.set_contents("/p", whole.substr(0, size));
    EXPECT_EQ(read().has_value(), size >= first_bytes) << size;
  }
}

TEST_F(ProgressFile, NamesItselfAndTheRemedy) {
  disk_.set_contents("/p", "something else");
  const Error error = read().error();
  EXPECT_EQ(error.message + "; " + error.suggestion, "/p is damaged; remedy");
  disk_.set_contents("/p", "LXPROGR\2");
  EXPECT_EQ(read().error().code, ErrorCode::kTooNew);
  disk_.set_free_bytes(0);
  EXPECT_EQ(replace(disk_, "/p", with_line(1)).error().code, ErrorCode::kIo);
}

}  // namespace
}  // namespace lynxdb::progress
