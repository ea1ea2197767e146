// A step is reported once it has been blocked for a while without a break, and no longer than that.
#include "services/deletes/stalls.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

namespace lynxdb::deletes {
namespace {

class StallsTest : public ::testing::Test {
 protected:
  std::string reported() const {
    std::vector<base::Problem> problems;
    stalls_.report(problems);
    return problems.empty() ? "" : problems.front().message + "; " + problems.front().advice;
  }

  base::ManualClock clock_{1};
  Stalls stalls_{clock_};
};

TEST_F(StallsTest, AChangingReasonDoesNotRestartTheTime) {
  stalls_.block("delete a", {ErrorCode::kIo, "403 on one key"});
  clock_.advance(Stalls::kPatience - std::chrono::seconds(1));
  stalls_.block("delete a", {ErrorCode::kIo, "403 on another"});
  EXPECT_EQ(reported(), "");
  clock_.advance(std::chrono::seconds(1));
  EXPECT_EQ(reported(), "delete a is stuck: 403 on another; see `lynxdb deletes`");
}

TEST_F(StallsTest, ARunningBackupGetsLongerAndHidesNoOtherStall) {
  stalls_.block("delete a", {ErrorCode::kOverloaded, "a backup is running"});
  clock_.advance(Stalls::kPatience);
  EXPECT_EQ(reported(), "");
  stalls_.block("delete b", {ErrorCode::kIo, "403"});
  clock_.advance(Stalls::kPatience);
  EXPECT_TRUE(reported().starts_with("delete b"));
  stalls_.unblock("delete b");
  clock_.advance(Stalls::kPatienceWithReaders);
  EXPECT_TRUE(reported().starts_with("delete a"));
}

TEST_F(StallsTest, ProgressRestartsTheTime) {
  stalls_.block("delete a", {ErrorCode::kUnavailable, "a query is running"});
  clock_.advance(Stalls::kPatience);
  stalls_.unblock("delete a");
  stalls_.block("delete a", {ErrorCode::kUnavailable, "a query is running"});
  EXPECT_EQ(reported(), "");
}

TEST_F(StallsTest, TheOldestIsReportedUntilItsDeleteIsGone) {
  stalls_.block("delete b", {ErrorCode::kIo, "first", "fix it"});
  clock_.advance(std::chrono::seconds(1));
  stalls_.block("delete a", {ErrorCode::kIo, "second", "wait"});
  clock_.advance(Stalls::kPatience);
  EXPECT_EQ(reported(), "delete b is stuck: first; fix it");
  stalls_.keep_only({"delete a"});
  EXPECT_EQ(reported(), "delete a is stuck: second; wait");
  stalls_.keep_only({});
  EXPECT_EQ(reported(), "");
}

}  // namespace
}  // namespace lynxdb::deletes
