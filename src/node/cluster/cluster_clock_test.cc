// The time of a cluster is that of most of its clocks.
#include "node/cluster/cluster_clock.h"

#include <gtest/gtest.h>

namespace lynxdb::node {
namespace {

constexpr std::int64_t kSecond = 1'000'000'000;
constexpr std::int64_t kMonth = std::int64_t{30} * 86'400 * kSecond;

// In seconds, of this node's clock against the machine's.
std::int64_t correction(const ClusterClock& clock) {
  const std::int64_t difference = clock.wall_ns() - base::real_clock().wall_ns();
  return (difference + (difference < 0 ? -kSecond : kSecond) / 2) / kSecond;
}

// `ahead_ns`: how far the clocks of others are ahead of the machine's.
void compare(ClusterClock& clock, std::vector<std::int64_t> ahead_ns, std::size_t nodes) {
  for (std::int64_t& offset : ahead_ns) offset += ClusterClock::machine_offset_ns();
  clock.compare(std::move(ahead_ns), nodes);
}

TEST(ClusterClock, IsTheMachinesWhileMostAgreeWithIt) {
  ClusterClock clock;
  EXPECT_FALSE(clock.is_agreed());
  EXPECT_FALSE(clock.is_known());
  EXPECT_EQ(correction(clock), 0);
  for (const std::int64_t other : {kMonth, -kMonth, kSecond}) {
    compare(clock, {other, 2 * kSecond}, 3);
    EXPECT_TRUE(clock.is_agreed());
    EXPECT_EQ(correction(clock), 0);
  }
}

TEST(ClusterClock, IsPutRightWhenTheMachinesIsWrong) {
  ClusterClock clock;
  compare(clock, {-kMonth, -kMonth - kSecond}, 3);
  EXPECT_TRUE(clock.is_agreed());
  EXPECT_NEAR(static_cast<double>(correction(clock)), -30.0 * 86'400, 2);
  // One is down: nobody can tell which of two is right, and what was known stays.
  compare(clock, {-kMonth}, 3);
  EXPECT_FALSE(clock.is_agreed());
  EXPECT_TRUE(clock.is_known());
  EXPECT_NEAR(static_cast<double>(correction(clock)), -30.0 * 86'400, 2);
  // Somebody sets it.
  compare(clock, {kSecond, -kSecond}, 3);
  EXPECT_TRUE(clock.is_agreed());
  EXPECT_EQ(correction(clock), 0);
}

TEST(ClusterClock, OfFewIsNotAgreedOn) {
  ClusterClock clock;
  compare(clock, {}, 3);
  EXPECT_FALSE(clock.is_agreed());
  EXPECT_FALSE(clock.is_known());
  compare(clock, {kSecond, kSecond}, 5);
  EXPECT_TRUE(clock.is_agreed());
  compare(clock, {kSecond, kMonth}, 5);
  EXPECT_FALSE(clock.is_agreed());
  compare(clock, {}, 1);
  EXPECT_TRUE(clock.is_agreed());
}

}  // namespace
}  // namespace lynxdb::node
