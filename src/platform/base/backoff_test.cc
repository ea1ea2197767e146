// Pauses double up to their limit without overflow, and jitter covers exactly its range.
#include "platform/base/backoff.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdint>
#include <set>

namespace lynxdb::base {
namespace {

TEST(Backoff, DoublesAsFloatingPointArithmeticDoes) {
  using std::chrono::milliseconds;
  for (const int first : {0, 1, 3, 100, 2'500, 2'501, 5'001, 9'000}) {
    const milliseconds longest(5'001);
    Backoff backoff(milliseconds(first), longest);
    for (int n = 0; n < 100; ++n) {
      const auto expected = static_cast<std::int64_t>(std::min(std::ldexp(first, n), 5'001.0));
      ASSERT_EQ(exponential_pause(milliseconds(first), longest, n).count(), expected) << n;
      ASSERT_EQ(backoff.next().count(), expected) << first << ' ' << n;
    }
    backoff.reset();
    EXPECT_EQ(backoff.next().count(), std::min(first, 5'001));
  }
  EXPECT_EQ(exponential_pause(milliseconds(3), milliseconds::max(), UINT32_MAX),
            milliseconds::max());
}

TEST(Backoff, JitterCoversTheUpperHalf) {
  std::set<std::int64_t> seen;
  for (std::uint64_t i = 0; i < 100; ++i)
    seen.insert(with_jitter(std::chrono::milliseconds(7), UINT64_MAX - i).count());
  EXPECT_EQ(seen, (std::set<std::int64_t>{3, 4, 5, 6, 7}));
  EXPECT_EQ(with_jitter({}, 5).count(), 0);
}

}  // namespace
}  // namespace lynxdb::base
