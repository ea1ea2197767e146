// Tasks and timers run once, never wait for a blocked task, and leave few threads behind.
#include "platform/base/shared_threads.h"

#include <gtest/gtest.h>
#include <pthread.h>

#include <atomic>
#include <latch>
#include <vector>

#include "platform/base/thread.h"
#include "platform/base/thread_shortage.h"

namespace lynxdb::base {
namespace {

using namespace std::chrono_literals;

TEST(SharedThreads, GrowsForBlockedTasksAndShrinksAfterwards) {
  SharedThreads threads(20ms);
  std::latch all_running(40);
  std::vector<int> runs(40);
  threads.run_all(runs.size(), [&](std::size_t i) {
    all_running.arrive_and_wait();
    ++runs[i];
  });
  EXPECT_EQ(runs, std::vector(40, 1));
  for (const SteadyTime end = steady_now() + 60s; threads.thread_count() > 2 && steady_now() < end;)
    sleep_for(5ms);
  EXPECT_EQ(threads.thread_count(), 2U);
}

TEST(SharedThreads, RunsTimersNoEarlierThanAskedWhileOthersBlock) {
  SharedThreads threads(20ms);
  std::latch all_running(12);
  const std::vector<Future<bool>> on_time(12);
  for (std::size_t i = 0; i < on_time.size(); ++i) {
    const std::chrono::milliseconds delay(i / 3 * 30);
    threads.run_after(delay, [&all_running, due = steady_now() + delay, done = on_time[i]] {
      const bool is_due = steady_now() >= due;
      all_running.arrive_and_wait();
      done.set_value(is_due);
    });
  }
  for (const Future<bool>& one : on_time) EXPECT_TRUE(one.get());
}

TEST(SharedThreads, WakesForATimerBeforeTheOneItWaitsFor) {
  SharedThreads threads;
  const auto late = threads.run_after(1h, [] { ADD_FAILURE() << "it ran"; });
  for (int round = 0; round < 20; ++round) {
    const Future<bool> ran;
    const auto soon = threads.run_after(1ms, [ran] { ran.set_value(true); });
    ASSERT_TRUE(ran.wait_until(steady_now() + 60s));
    EXPECT_FALSE(threads.cancel(soon));
  }
  EXPECT_TRUE(threads.cancel(late));
}

TEST(SharedThreads, EitherCancelsATimerOrRunsIt) {
  SharedThreads threads;
  std::atomic<int> outcomes{0};
  threads.run_all(4, [&](std::size_t /*caller*/) {
    for (int i = 0; i < 500; ++i) {
      const Future<bool> ran;
      const auto timer = threads.run_after(i % 3 * 10us, [&outcomes, ran] {
        ++outcomes;
        ran.set_value(true);
      });
      if (i % 2 == 0 && threads.cancel(timer))
        ++outcomes;
      else
        ran.get();
    }
  });
  EXPECT_EQ(outcomes, 2000);
}

TEST(SharedThreads, ReportsThatNoThreadCanBeStartedAndStillRunsEveryTask) {
  SharedThreads threads;
  const Future<bool> started;
  threads.run([started] { started.set_value(true); });
  started.get();

  pthread_attr_t usual;
  pthread_attr_t too_large;
  ASSERT_EQ(::pthread_getattr_default_np(&usual), 0);
  ASSERT_EQ(::pthread_attr_init(&too_large), 0);
  ASSERT_EQ(::pthread_attr_setstacksize(&too_large, std::size_t{1} << 60U), 0);
  ASSERT_EQ(::pthread_setattr_default_np(&too_large), 0);
  std::atomic<int> runs{0};
  threads.run_all(10, [&runs](std::size_t /*task*/) {
    const SteadyTime end = steady_now() + 10s;
    while (!thread_shortage() && steady_now() < end) sleep_for(1ms);
    ++runs;
  });
  ::pthread_setattr_default_np(&usual);
  ::pthread_attr_destroy(&too_large);
  ::pthread_attr_destroy(&usual);

  EXPECT_EQ(runs, 10);
  EXPECT_EQ(thread_shortage().value_or(Problem()).cause, "thread_limit");
}

}  // namespace
}  // namespace lynxdb::base
