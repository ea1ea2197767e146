// A lane has no more workers than slots, even when they wait for cores. A blocked worker stalls
// nobody for long, and late writes slow queries down without starving them.
#include "query/execution/cpu_lane.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <latch>
#include <thread>
#include <vector>

#include "platform/base/stop_scope.h"

namespace lynxdb::query {
namespace {

using std::chrono::milliseconds;

struct ScriptedWorker final : CpuWorker {
  std::chrono::nanoseconds cpu_time() const override { return used; }
  bool is_runnable() const override { return !is_blocked; }

  milliseconds used{1000};
  bool is_blocked = false;
};

class CpuLaneTest : public ::testing::Test {
 protected:
  static constexpr milliseconds kLease{100};

  // Whether a worker would get the slot now. Its turn takes no time.
  bool is_open() {
    const auto always = [] { return true; };
    const base::StopScope never_waits(always);
    const ScriptedWorker other;
    const auto turn = lane_.take(false, other);
    if (turn) lane_.leave(*turn);
    return turn.has_value();
  }

  void compute(milliseconds cpu, milliseconds delayed) {
    worker_.used += cpu;
    clock_.advance(cpu + delayed);
  }

  void run_turn(milliseconds cpu, milliseconds delayed) {
    const CpuLane::Turn turn = *lane_.take(false, worker_);
    compute(cpu, delayed);
    EXPECT_EQ(lane_.leave(turn), cpu);
  }

  // How long the slot stays closed while the oldest write is always `age` old.
  milliseconds rest_after(milliseconds cpu, milliseconds delayed, milliseconds age) {
    const base::PendingWrites::Ticket write = writes_.begin();
    write_clock_.advance(age);
    run_turn(cpu, delayed);
    milliseconds rest{0};
    for (; !is_open() && rest < 2 * CpuLane::kRestMax; ++rest) clock_.advance(milliseconds(1));
    return rest;
  }

  base::ManualClock clock_{0};
  base::ManualClock write_clock_{0};
  base::PendingWrites writes_{write_clock_};
  CpuLane lane_{1, kLease, writes_, clock_};
  ScriptedWorker worker_;
};

TEST_F(CpuLaneTest, GivesSlotsInTheOrderOfArrival) {
  const CpuLane::Turn first = *lane_.take(false);
  std::vector<std::size_t> order;
  {
    std::vector<std::jthread> workers;
    for (std::size_t i = 0; i < 4; ++i) {
      workers.emplace_back([&, i] {
        const CpuLane::Turn turn = *lane_.take(false);
        order.push_back(i);
        lane_.leave(turn);
      });
      while (lane_.waiting() != i + 1) std::this_thread::yield();
    }
    lane_.leave(first);
  }
  EXPECT_EQ(order, (std::vector<std::size_t>{0, 1, 2, 3}));
}

TEST_F(CpuLaneTest, AWorkerWithinItsQuantumWaitsAtTheHeadOfTheQueue) {
  const CpuLane::Turn first = *lane_.take(false);
  std::vector<std::size_t> order;
  {
    std::vector<std::jthread> workers;
    for (std::size_t i = 0; i < 3; ++i) {
      workers.emplace_back([&, i] {
        const CpuLane::Turn turn = *lane_.take(i == 2);
        order.push_back(i);
        lane_.leave(turn);
      });
      while (lane_.waiting() != i + 1) std::this_thread::yield();
    }
    // Even if nobody hands the slot over, a waiting worker finds it.
    lane_.leave(first, /*returns_soon=*/true);
  }
  EXPECT_EQ(order, (std::vector<std::size_t>{2, 0, 1}));
}

TEST_F(CpuLaneTest, ATurnExpiresByCpuTimeHoweverLongItWaitsForACore) {
  const CpuLane::Turn turn = *lane_.take(false, worker_);
  compute(kLease - milliseconds(1), 100 * kLease);
  EXPECT_FALSE(is_open());
  compute(milliseconds(1), {});
  EXPECT_TRUE(is_open());
  lane_.leave(turn);
}

TEST_F(CpuLaneTest, ABlockedWorkerLosesItsSlotAfterTheLease) {
  const CpuLane::Turn turn = *lane_.take(false, worker_);
  worker_.is_blocked = true;
  clock_.advance(kLease - milliseconds(1));
  EXPECT_FALSE(is_open());
  clock_.advance(milliseconds(1));
  EXPECT_TRUE(is_open());
  lane_.leave(turn);
}

TEST_F(CpuLaneTest, AnExpiredTurnLeavesItsRestButNotItsSlotToTheNext) {
  const base::PendingWrites::Ticket write = writes_.begin();
  write_clock_.advance(CpuLane::kOverdue);
  const CpuLane::Turn expired = *lane_.take(false, worker_);
  compute(kLease, milliseconds(1));
  const ScriptedWorker second;
  const CpuLane::Turn next = *lane_.take(false, second);
  lane_.leave(expired);
  EXPECT_FALSE(is_open());
  lane_.leave(next);
  EXPECT_FALSE(is_open());
  clock_.advance(milliseconds(32));
  EXPECT_TRUE(is_open());
}

TEST_F(CpuLaneTest, RestsLongerTheLaterWritesAre) {
  const milliseconds ten(10);
  EXPECT_EQ(rest_after(ten, ten, milliseconds(20)), milliseconds(0));
  EXPECT_EQ(rest_after(ten, ten, milliseconds(40)), milliseconds(80));
  EXPECT_EQ(rest_after(ten, ten, milliseconds(60)), milliseconds(160));
  EXPECT_EQ(rest_after(ten, ten, milliseconds(100)), milliseconds(320));
  EXPECT_EQ(rest_after(ten, ten, milliseconds(60'000)), milliseconds(320));
}

TEST_F(CpuLaneTest, DoesNotRestWithCoresToSpare) {
  EXPECT_EQ(rest_after(milliseconds(10), {}, CpuLane::kOverdue), milliseconds(0));
}

TEST_F(CpuLaneTest, KeepsServingQueriesUnderAnyLoad) {
  const milliseconds minute(60'000);
  EXPECT_EQ(rest_after(milliseconds(2), minute, minute), milliseconds(64));
  EXPECT_EQ(rest_after(milliseconds(90), minute, minute), milliseconds(1000));
}

TEST_F(CpuLaneTest, ARestEndsAsSoonAsWritesCatchUp) {
  base::PendingWrites::Ticket older = writes_.begin();
  write_clock_.advance(CpuLane::kOverdue);
  const base::PendingWrites::Ticket newer = writes_.begin();
  run_turn(milliseconds(10), milliseconds(10));
  EXPECT_TRUE(writes_.are_late());
  EXPECT_FALSE(is_open());
  older.reset();
  EXPECT_FALSE(writes_.are_late());
  EXPECT_TRUE(is_open());
}

TEST(CpuWorker, TellsABusyThreadFromABlockedOne) {
  std::atomic<const CpuWorker*> worker{nullptr};
  std::atomic<bool> is_busy{true};
  std::latch done(1);
  const std::jthread thread([&] {
    worker = &CpuWorker::this_thread();
    while (is_busy) std::this_thread::yield();
    done.wait();
  });
  while (worker == nullptr) std::this_thread::yield();
  const CpuWorker& other = *worker.load();
  const auto before = other.cpu_time();
  while (other.cpu_time() == before || !other.is_runnable()) std::this_thread::yield();
  is_busy = false;
  while (other.is_runnable()) std::this_thread::yield();
  EXPECT_GT(other.cpu_time(), before);
  EXPECT_TRUE(CpuWorker::this_thread().is_runnable());
  done.count_down();
}

}  // namespace
}  // namespace lynxdb::query
