// No more workers compute at a time than a lane has places; light queries do not wait for heavy
// ones; nobody waits for ever.
#include "query/execution/cpu_turns.h"

#include <gtest/gtest.h>

#include <thread>
#include <vector>

#include "platform/base/stop_scope.h"

namespace lynxdb::query {
namespace {

constexpr std::chrono::hours kForEver{1};

void await_waiting(const CpuLane& lane, std::size_t count) {
  while (lane.waiting() != count) std::this_thread::sleep_for(std::chrono::milliseconds(1));
}

// Whether take() had to wait; it is then told to stop.
bool would_wait(CpuShare* share) {
  bool has_waited = false;
  const auto asks = [&] { return has_waited = true; };
  const base::StopScope stop(asks);
  const TurnScope scope(share);
  TurnScope::take();
  return has_waited;
}

TEST(CpuLane, GivesPlacesInTheOrderOfArrival) {
  CpuLane lane(1, kForEver);
  const CpuLane::Turn first = *lane.take(false);
  std::vector<std::size_t> order;
  {
    std::vector<std::jthread> workers;
    for (std::size_t i = 0; i < 4; ++i) {
      workers.emplace_back([&, i] {
        const CpuLane::Turn turn = *lane.take(false);
        order.push_back(i);
        lane.leave(turn);
      });
      await_waiting(lane, i + 1);
    }
    lane.leave(first);
  }
  EXPECT_EQ(order, (std::vector<std::size_t>{0, 1, 2, 3}));
}

TEST(CpuLane, GivesThePlaceOfATurnThatLastsTooLongToTheNext) {
  CpuLane lane(1, std::chrono::milliseconds(1));
  const CpuLane::Turn stuck = *lane.take(false);
  lane.leave(*lane.take(false));
  lane.leave(stuck);
}

TEST(CpuLane, RestsOnlyWhileWritesAreLate) {
  base::ManualClock clock(0);
  base::PendingWrites writes(clock);
  CpuLanes lanes{{1, kForEver, writes}, {1, kForEver, writes}};
  CpuShare share(lanes);
  lanes.light.leave(*lanes.light.take(false), kForEver);
  base::PendingWrites::Ticket older = writes.begin();
  EXPECT_FALSE(would_wait(&share));
  clock.advance(2 * base::PendingWrites::kLate);
  const base::PendingWrites::Ticket newer = writes.begin();
  EXPECT_TRUE(would_wait(&share));
  older.reset();
  EXPECT_FALSE(would_wait(&share));
}

TEST(CpuLane, KeepsServingQueriesWhenWritesStayLate) {
  base::ManualClock clock(0);
  base::PendingWrites writes(clock);
  const base::PendingWrites::Ticket stuck = writes.begin();
  clock.advance(kForEver);
  CpuLane lane(1, kForEver, writes);
  lane.leave(*lane.take(false), std::chrono::milliseconds(20));
  EXPECT_TRUE(lane.take(false).has_value());
}

TEST(TurnScope, LetsLightQueriesAndTailsPassHeavyOnes) {
  CpuLanes lanes{{1, kForEver}, {1, kForEver}};
  CpuShare light(lanes);
  CpuShare heavy(lanes);
  heavy.add(2 * CpuShare::kLightMax);
  const CpuLane::Turn other = *lanes.heavy.take(false);
  EXPECT_TRUE(would_wait(&heavy));
  EXPECT_FALSE(would_wait(&light));
  const CpuLane::Turn other_light = *lanes.light.take(false);
  EXPECT_FALSE(would_wait(nullptr));
  lanes.light.leave(other_light);
  lanes.heavy.leave(other);
  EXPECT_FALSE(would_wait(&heavy));
}

TEST(TurnScope, LeavesItsTurnToAQueryWithinIt) {
  CpuLanes lanes{{1, kForEver}, {1, kForEver}};
  CpuShare share(lanes);
  const TurnScope outer(&share);
  TurnScope::take();
  EXPECT_FALSE(would_wait(&share));
}

TEST(TurnScope, StopsAQueryOnTrialOnceItHasComputedMuch) {
  CpuLanes lanes{{1, kForEver}, {1, kForEver}};
  CpuShare share(lanes);
  share.set_on_trial(true);
  while (!share.is_heavy()) ASSERT_FALSE(would_wait(&share));
  EXPECT_TRUE(would_wait(&share));
  share.set_on_trial(false);
  EXPECT_FALSE(would_wait(&share));
}

}  // namespace
}  // namespace lynxdb::query
