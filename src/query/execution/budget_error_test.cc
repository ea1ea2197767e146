// Memory that is refused because the query must stop is not reported as a lack of memory.
#include "query/execution/budget_error.h"

#include <gtest/gtest.h>

#include <chrono>

#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"
#include "query/execution/spill.h"

namespace lynxdb::query {
namespace {

TEST(OutOfMemory, GivesWayToATimeoutOrACancellation) {
  SpillSpace no_disk("", 0);
  Execution execution(std::size_t{1} << 20U, no_disk);
  const ExpressionMemory scope(execution);
  EXPECT_FALSE(take_expression_memory(std::size_t{1} << 30U));
  EXPECT_EQ(out_of_memory(execution.memory, "streamstats").code, ErrorCode::kOutOfBudget);

  execution.cancellation.set_deadline(std::chrono::steady_clock::time_point::min());
  ASSERT_TRUE(interrupted_now());
  EXPECT_FALSE(take_expression_memory(1));
  EXPECT_EQ(out_of_memory(execution.memory, "streamstats").code, ErrorCode::kTimeout);

  execution.cancellation.cancel();
  EXPECT_EQ(out_of_memory(execution.memory, "streamstats").code, ErrorCode::kCancelled);
}

TEST(OutOfMemory, NamesTheBudgetThatRefused) {
  SpillSpace no_disk("", 0);
  base::MemoryPool pool(1000);
  const auto refusal = [&](std::size_t limit_bytes) {
    Execution execution(limit_bytes, no_disk, nullptr, &pool);
    EXPECT_FALSE(execution.memory.try_reserve(1001));
    return out_of_memory(execution.memory, "sort");
  };
  EXPECT_EQ(refusal(500).cause, ErrorCause::kNone);
  EXPECT_NE(refusal(500).message.find("query.max_query_memory_bytes"), std::string::npos);
  EXPECT_EQ(refusal(5000).cause, ErrorCause::kPoolFull);
  EXPECT_NE(refusal(5000).message.find("query.global_query_pool_bytes"), std::string::npos);
}

TEST(OutOfMemory, InvitesNoRetryOfAQueryThatFillsThePoolItself) {
  SpillSpace no_disk("", 0);
  base::MemoryPool pool(1000);
  Execution execution(5000, no_disk, nullptr, &pool);
  base::MemoryReservation held(execution.memory);
  ASSERT_TRUE(held.resize(800));
  EXPECT_FALSE(held.resize(1001));
  const Error error = out_of_memory(execution.memory, "sort");
  EXPECT_EQ(error.cause, ErrorCause::kNone);
  EXPECT_NE(error.message.find("query.global_query_pool_bytes"), std::string::npos);
}

}  // namespace
}  // namespace lynxdb::query
