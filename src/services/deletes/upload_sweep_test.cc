#include "services/deletes/upload_sweep.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "platform/io/fault_file.h"
#include "platform/io/local_object_store.h"

namespace lynxdb::deletes {
namespace {

class UploadSweepTest : public ::testing::Test {
 protected:
  void write(const std::string& name, std::string_view bytes) {
    disk_.set_contents("/objects/.uploads/" + name, std::string(bytes));
  }
  bool step_after(std::chrono::seconds pause) {
    clock_.advance(pause);
    return sweep_.step(*objects_, clock_).value();
  }
  std::vector<std::string> uploads() { return *disk_.list("/objects/.uploads"); }

  io::FaultFileSystem disk_;
  base::ManualClock clock_{0};
  std::unique_ptr<io::LocalObjectStore> objects_ =
      *io::LocalObjectStore::open(disk_, "/objects", clock_);
  UploadSweep sweep_;
};

TEST_F(UploadSweepTest, RemovesAnUploadThatStoppedGrowing) {
  EXPECT_TRUE(step_after({}));
  write("dead", "secret");
  EXPECT_FALSE(step_after({}));
  EXPECT_FALSE(step_after(UploadSweep::kAbandonedAfter - std::chrono::seconds(1)));
  EXPECT_TRUE(step_after(std::chrono::seconds(1)));
  disk_.crash();
  EXPECT_THAT(uploads(), ::testing::IsEmpty());
}

TEST_F(UploadSweepTest, WaitsForAGrowingUploadButNotForLaterOnes) {
  write("slow", "a");
  EXPECT_FALSE(step_after({}));
  write("slow", "ab");
  write("later", "a");
  EXPECT_FALSE(step_after(UploadSweep::kAbandonedAfter));
  ASSERT_TRUE(disk_.remove("/objects/.uploads/slow"));
  EXPECT_TRUE(step_after(UploadSweep::kAbandonedAfter));
  EXPECT_THAT(uploads(), ::testing::ElementsAre("later"));
}

TEST_F(UploadSweepTest, FailsWhileTheDirectoryIsNotMounted) {
  io::FaultFileSystem empty_disk;
  const auto objects =
      io::LocalObjectStore::open(empty_disk, "/objects", clock_, io::LocalObjectStore::Use::kAgain);
  const Result<bool> done = sweep_.step(**objects, clock_);
  ASSERT_FALSE(done);
  EXPECT_EQ(done.error().code, ErrorCode::kUnavailable);
}

}  // namespace
}  // namespace lynxdb::deletes
