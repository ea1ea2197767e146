#include "query/scan/newest_first.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <numeric>
#include <random>
#include <tuple>

namespace lynxdb::scan {
namespace {

TEST(NewestFirst, OrdersAnyNumberOfStretchesByTimeOffsetAndPartition) {
  std::mt19937 random(7);
  for (const std::size_t stretches : {0U, 1U, 2U, 3U, 5U, 8U, 300U}) {
    std::vector<std::int64_t> times;
    std::vector<std::int64_t> offsets;
    std::vector<std::int64_t> partitions;
    for (std::size_t stretch = 0; stretch < stretches; ++stretch) {
      const auto begin = std::ssize(times);
      for (std::size_t left = random() % 40 + 1; left > 0; --left) {
        times.push_back(static_cast<std::int64_t>(random() % 50) - 10);
        offsets.push_back(static_cast<std::int64_t>(random() % 3));
        partitions.push_back(static_cast<std::int64_t>(random() % 2));
      }
      std::sort(times.begin() + begin, times.end(), std::greater<>());
    }
    std::vector<std::uint32_t> expected(times.size());
    std::iota(expected.begin(), expected.end(), 0U);
    std::ranges::sort(expected, {}, [&](std::uint32_t row) {
      return std::tuple(-times[row], -offsets[row], partitions[row], row);
    });
    event::EventBatch batch(times.size());
    batch.set(event::kTime, event::Column::timestamps(times));
    batch.set(kOffsetColumn, event::Column::ints(offsets));
    batch.set(kPartitionColumn, event::Column::ints(partitions));
    EXPECT_EQ(rows_newest_first(batch), expected) << stretches;
  }
}

}  // namespace
}  // namespace lynxdb::scan
