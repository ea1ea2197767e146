// One holder at a time; the one who is refused learns who that is.
#include "platform/io/directory_lock.h"

#include <unistd.h>

#include <filesystem>
#include <future>
#include <optional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lynxdb::io {
namespace {

TEST(DirectoryLock, IsHeldByOneAtATime) {
  const std::string directory = ::testing::TempDir() + "lock_test";
  std::filesystem::create_directories(directory);
  {
    const auto first = DirectoryLock::acquire(directory);
    ASSERT_TRUE(first);
    const auto second = DirectoryLock::acquire(directory);
    ASSERT_FALSE(second);
    EXPECT_EQ(second.error().code, ErrorCode::kConflict);
    EXPECT_EQ(second.error().message,
              directory + " is in use by process " + std::to_string(::getpid()));
  }
  EXPECT_TRUE(DirectoryLock::acquire(directory));
  EXPECT_EQ(DirectoryLock::acquire(directory + "/none").error().code, ErrorCode::kIo);
}

TEST(DirectoryLock, WaitsForAReader) {
  const std::string directory = ::testing::TempDir() + "shared_lock_test";
  std::filesystem::remove_all(directory);
  std::filesystem::create_directories(directory);
  EXPECT_TRUE(DirectoryLock::acquire_shared(directory));
  EXPECT_TRUE(std::filesystem::is_empty(directory));
  {
    const auto writer = DirectoryLock::acquire(directory);
    EXPECT_EQ(DirectoryLock::acquire_shared(directory).error().code, ErrorCode::kConflict);
    EXPECT_TRUE(*DirectoryLock::is_held(directory));
  }
  std::optional<DirectoryLock> reader = *DirectoryLock::acquire_shared(directory);
  EXPECT_FALSE(*DirectoryLock::is_held(directory));
  EXPECT_EQ(DirectoryLock::acquire(directory, std::chrono::seconds(0)).error().message,
            directory + " is being inspected");

  auto writer = std::async(std::launch::async, [&] { return DirectoryLock::acquire(directory); });
  EXPECT_EQ(writer.wait_for(std::chrono::milliseconds(100)), std::future_status::timeout);
  reader.reset();
  EXPECT_TRUE(writer.get());
}

}  // namespace
}  // namespace lynxdb::io
