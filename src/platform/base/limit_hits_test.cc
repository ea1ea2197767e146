// Hits are counted by limit and tenant, and forgotten when they are old or too many.
#include "platform/base/limit_hits.h"

#include <gtest/gtest.h>

#include <string>

namespace lynxdb::base {
namespace {

TEST(LimitHits, CountsEachPairUntilItHasBeenQuiet) {
  ManualClock clock(0);
  LimitHits hits(clock);
  hits.note("tails", "a", "first");
  hits.note("tails", "b", "other");
  clock.advance(LimitHits::kKeptFor / 2);
  hits.note("tails", "a", "second");
  ASSERT_EQ(hits.recent().size(), 2U);
  clock.advance(LimitHits::kKeptFor / 2);
  const std::vector<LimitHit> left = hits.recent();
  ASSERT_EQ(left.size(), 1U);
  EXPECT_EQ(left[0].count, 2U);
  EXPECT_EQ(left[0].message, "second");
}

TEST(LimitHits, KeepsTheMostRecent) {
  const ManualClock clock(0);
  LimitHits hits(clock);
  for (std::size_t i = 0; i <= LimitHits::kHitsMax; ++i) hits.note("tails", std::to_string(i), "");
  EXPECT_EQ(hits.recent().front().tenant, std::to_string(LimitHits::kHitsMax));
  EXPECT_EQ(hits.recent().back().tenant, "1");
}

}  // namespace
}  // namespace lynxdb::base
