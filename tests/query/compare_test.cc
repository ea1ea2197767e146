// What is too large for the query scripts, which run each case many times.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/support/pipe_query.h"

namespace lynxdb::tests {
namespace {

TEST(Compare, SharesAtMost100000Values) {
  const auto compared = [](int limit) {
    return run_pipe_query(
        R"({"_time":"2026-01-15T09:02:00Z"})",
        fmt::format("earliest=2026-01-15T09:02:00Z latest=2026-01-15T09:04:00Z"
                    " | eval v=mvrange(0, 400), w=mvrange(0, 251) | mvexpand v | mvexpand w"
                    " | eval v=v*251+w | top {} v useother=true | compare 2m | stats count",
                    limit));
  };
  const Result<PipeResult> most = compared(100'000);
  ASSERT_TRUE(most) << most.error().message;
  EXPECT_THAT(most->rows, ::testing::ElementsAre(R"({"count":100001})"));
  const Result<PipeResult> more = compared(100'001);
  ASSERT_FALSE(more);
  EXPECT_THAT(more.error().message, ::testing::HasSubstr("over 100,000 values"));
}

}  // namespace
}  // namespace lynxdb::tests
