// Heavy work gives up one core only while one tenant has a backlog and another runs queries.
#include "query/execution/spare_core.h"

#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <optional>
#include <vector>

#include "platform/base/machine_limits.h"
#include "platform/base/stop_scope.h"
#include "query/execution/cpu_turns.h"

namespace lynxdb::query {
namespace {

// Takes every slot that is free.
std::vector<CpuLane::Turn> fill_lane(CpuLane& lane) {
  const auto always = [] { return true; };
  const base::StopScope never_waits(always);
  std::vector<CpuLane::Turn> turns;
  while (const std::optional<CpuLane::Turn> turn = lane.take(false)) turns.push_back(*turn);
  return turns;
}

class SpareCoreTest : public ::testing::Test {
 protected:
  static constexpr std::chrono::hours kLease{1};
  static constexpr std::chrono::seconds kSecond{1};

  base::ManualClock clock_{0};
  SpareCore spare_{4, kLease, clock_};
};

TEST_F(SpareCoreTest, LeavesASingleTenantEveryCore) {
  spare_.note_backlog("a");
  spare_.note_query("a", false);
  EXPECT_FALSE(spare_.is_kept());
  EXPECT_FALSE(spare_.is_kept_from("a"));
}

TEST_F(SpareCoreTest, IsKeptForAWhileAfterEachQueryThatIsCrowdedOut) {
  spare_.note_query("b", false);
  EXPECT_FALSE(spare_.is_kept());
  for (int i = 0; i < 2; ++i) {
    spare_.note_query("b", true);
    clock_.advance(SpareCore::kHold - kSecond);
    EXPECT_TRUE(spare_.is_kept());
  }
  clock_.advance(kSecond);
  EXPECT_FALSE(spare_.is_kept());
}

TEST_F(SpareCoreTest, IsKeptFromATenantWithABacklogOnceAnotherQueries) {
  spare_.note_backlog("a");
  clock_.advance(SpareCore::kHold - kSecond);
  EXPECT_FALSE(spare_.is_kept());
  spare_.note_query("b", false);
  EXPECT_TRUE(spare_.is_kept_from("a"));
  EXPECT_FALSE(spare_.is_kept_from("b"));
  clock_.advance(kSecond);
  EXPECT_TRUE(spare_.is_kept());
  EXPECT_FALSE(spare_.is_kept_from("a"));
}

TEST_F(SpareCoreTest, ForgetsAnOldBacklog) {
  spare_.note_backlog("a");
  clock_.advance(SpareCore::kHold);
  spare_.note_query("b", false);
  EXPECT_FALSE(spare_.is_kept());
}

TEST_F(SpareCoreTest, TakesOneCoreButNeverTheOnlyOne) {
  EXPECT_EQ(fill_lane(spare_.lane()).size(), 3U);
  SpareCore only(1, kLease, clock_);
  only.note_query("b", true);
  EXPECT_FALSE(only.is_kept());
}

TEST_F(SpareCoreTest, MovesHeavyWorkToItsLaneButNotLightWork) {
  SpareCore& spare = SpareCore::of_process();
  const std::vector<CpuLane::Turn> others = fill_lane(spare.lane());
  const auto must_wait = [](CpuShare& share) {
    bool has_waited = false;
    const auto asks = [&] { return has_waited = true; };
    const base::StopScope stop(asks);
    const TurnScope scope(&share);
    TurnScope::take();
    return has_waited;
  };
  CpuShare light;
  CpuShare heavy;
  heavy.make_heavy();
  EXPECT_EQ(must_wait(heavy), spare.is_kept());
  spare.note_query("b", true);
  EXPECT_EQ(must_wait(heavy), base::usable_cores() > 1);
  EXPECT_FALSE(must_wait(light));
  for (const CpuLane::Turn& turn : others) spare.lane().leave(turn);
  EXPECT_FALSE(must_wait(heavy));
}

}  // namespace
}  // namespace lynxdb::query
