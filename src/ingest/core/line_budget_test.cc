// Short lines are charged for their events, and too many are refused.
#include "ingest/core/line_budget.h"

#include <gtest/gtest.h>

#include <string>

namespace lynxdb::ingest {
namespace {

TEST(LineBudget, ChargesOnlyWhatTheBodyDoesNotCover) {
  std::size_t charged = 0;
  const ReserveMemory reserve = [&](std::size_t bytes) {
    charged += bytes;
    return true;
  };
  EXPECT_FALSE(reserve_for_lines(std::string(150, 'x') + "\n", {}, reserve));
  EXPECT_EQ(charged, 0U);
  EXPECT_FALSE(reserve_for_lines("a\nb\nc\n", {}, reserve));
  EXPECT_EQ(charged, 300U - 6U);
}

TEST(LineBudget, AFullBudgetRefusesForNow) {
  const auto refusal = reserve_for_lines("a\n", {}, [](std::size_t) { return false; });
  EXPECT_EQ(refusal.value_or(Refusal()).reason, Reason::kBusy);
}

TEST(LineBudget, TheLimitOnLinesGrowsWithTheBodyLimit) {
  std::string body(4'194'304, '\n');
  EXPECT_FALSE(reserve_for_lines(body, {}, {}));
  body += '\n';
  EXPECT_EQ(reserve_for_lines(body, {}, {}).value_or(Refusal()).reason, Reason::kTooLarge);
  EXPECT_FALSE(reserve_for_lines(body, {.body_bytes_max = 200U << 20U}, {}));
}

}  // namespace
}  // namespace lynxdb::ingest
