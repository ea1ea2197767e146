// The age follows the oldest event that a flush left behind.
#include "storage/store/unflushed_age.h"

#include <gtest/gtest.h>

namespace lynxdb::storage {
namespace {

TEST(UnflushedAge, MovesToTheNextEventAfterAPartialFlush) {
  UnflushedAge age;
  const auto seconds_at = [&](int second, Offset flushed, Offset committed) {
    const PartitionStatus partition{PartitionId(0), 1, flushed, committed, committed};
    return age.observe({&partition, 1}, base::Clock::Monotonic(std::chrono::seconds(second))) /
           std::chrono::seconds(1);
  };
  EXPECT_EQ(seconds_at(10, 0, 5), 0);
  EXPECT_EQ(seconds_at(20, 0, 9), 10);
  EXPECT_EQ(seconds_at(30, 4, 9), 20);
  EXPECT_EQ(seconds_at(31, 5, 9), 11);
  EXPECT_EQ(seconds_at(40, 9, 9), 0);
  EXPECT_EQ(seconds_at(50, 9, 10), 0);
}

}  // namespace
}  // namespace lynxdb::storage
