#include "tests/simulation/scheduler.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "platform/base/clock.h"
#include "platform/base/stop_scope.h"
#include "platform/base/thread.h"
#include "query/execution/cpu_turns.h"
#include "query/execution/query_scopes.h"

namespace lynxdb::simulation {
namespace {

using namespace std::chrono_literals;

// Three threads append their letters under a lock.
std::string interleaving(std::uint64_t seed) {
  Scheduler scheduler(seed);
  scheduler.set_options({.preemption_period = 2});
  const MachineClock clock;
  std::string order;
  base::Mutex mutex;
  EXPECT_TRUE(scheduler.run([&] {
    Scheduler::Process& process = scheduler.add_process(clock);
    for (const char letter : {'a', 'b', 'c'})
      scheduler.spawn_in(process, [&, letter] {
        for (int i = 0; i < 4; ++i) {
          const base::MutexLock lock(mutex);
          order += letter;
        }
      });
    scheduler.sleep(1s);
  }));
  return order;
}

TEST(Scheduler, TheSeedAloneDecidesTheOrderOfThreads) {
  std::set<std::string> orders;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    EXPECT_EQ(interleaving(seed), interleaving(seed));
    orders.insert(interleaving(seed));
  }
  EXPECT_GT(orders.size(), 15U);
}

TEST(Scheduler, EachThreadHasItsOwnQueryScopes) {
  Scheduler scheduler(1);
  const auto hold_scope = [] {
    EXPECT_EQ(query::query_scopes.turn, nullptr);
    const query::TurnScope scope(nullptr);
    base::sleep_for(1s);
    EXPECT_EQ(query::query_scopes.turn, &scope);
  };
  EXPECT_TRUE(scheduler.run([&] {
    const base::Thread other(hold_scope);
    hold_scope();
  }));
}

TEST(Scheduler, AMutexExcludesOthersWhileItsHolderSleeps) {
  Scheduler scheduler(1);
  base::Mutex mutex;
  const auto hold = [&] {
    const base::MutexLock lock(mutex);
    base::sleep_for(1h);
  };
  EXPECT_TRUE(scheduler.run([&] {
    const base::Thread other(hold);
    hold();
  }));
  EXPECT_EQ(std::chrono::floor<std::chrono::seconds>(scheduler.time()), 2h);
}

TEST(Scheduler, ReportsADeadlock) {
  Scheduler scheduler(1);
  EXPECT_FALSE(scheduler.run([&] { scheduler.wait_until(&scheduler, kNever); }));
}

TEST(Scheduler, TimeoutsGoByTheClockOfTheMachine) {
  Scheduler scheduler(1);
  const MachineClock fast{.drift = 1, .wall_error = 1h};
  std::int64_t wall_ns = 0;
  EXPECT_TRUE(scheduler.run([&] {
    scheduler.join(scheduler.spawn_in(scheduler.add_process(fast), [&] {
      EXPECT_FALSE(base::Future<int>().wait_until(base::steady_now() + 10s));
      wall_ns = base::real_clock().wall_ns();
    }));
  }));
  EXPECT_EQ(std::chrono::round<std::chrono::milliseconds>(scheduler.time()), 5s);
  EXPECT_EQ(std::chrono::round<std::chrono::milliseconds>(Time(wall_ns - kStartWallNs)), 1h + 10s);
}

TEST(Scheduler, APausedProcessResumesAndAKilledOneDoesNot) {
  Scheduler scheduler(1);
  const MachineClock clock;
  int ticks = 0;
  EXPECT_TRUE(scheduler.run([&] {
    Scheduler::Process& process = scheduler.add_process(clock);
    scheduler.spawn_in(process, [&ticks] {
      for (;; base::sleep_for(1s)) ++ticks;
    });
    scheduler.sleep(1500ms);
    scheduler.set_paused(process, true);
    scheduler.sleep(1min);
    EXPECT_EQ(ticks, 2);
    scheduler.set_paused(process, false);
    scheduler.sleep(1500ms);
    scheduler.kill(process);
    scheduler.sleep(1min);
  }));
  EXPECT_EQ(ticks, 4);
}

TEST(Scheduler, ExitEndsOnlyItsOwnProcess) {
  Scheduler scheduler(1);
  const MachineClock clock;
  EXPECT_TRUE(scheduler.run([&] {
    Scheduler::Process& process = scheduler.add_process(clock);
    scheduler.join(scheduler.spawn_in(process, [] { base::exit_process(1); }));
    EXPECT_TRUE(process.is_dead);
  }));
}

TEST(Scheduler, EachThreadHasItsOwnStopScope) {
  Scheduler scheduler(1);
  EXPECT_TRUE(scheduler.run([] {
    const auto always = [] { return true; };
    const base::StopScope scope(always);
    base::Thread([] { EXPECT_FALSE(base::must_stop()); }).join();
    EXPECT_TRUE(base::must_stop());
  }));
}

}  // namespace
}  // namespace lynxdb::simulation
