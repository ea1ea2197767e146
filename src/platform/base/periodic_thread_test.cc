// Steps repeat one at a time, and none runs after stop().
#include "platform/base/periodic_thread.h"

#include <gtest/gtest.h>

#include <atomic>
#include <memory>

namespace lynxdb::base {
namespace {

using namespace std::chrono_literals;

TEST(PeriodicThread, RunsItsFirstStepAndStopsWithoutWaitingForTheNext) {
  for (int round = 0; round < 50; ++round) {
    const auto steps = std::make_shared<int>(0);
    PeriodicThread thread;
    thread.start([steps] {
      ++*steps;
      return 1h;
    });
    sleep_for(round * 20us);
    thread.stop();
    EXPECT_EQ(*steps, 1);
    EXPECT_EQ(steps.use_count(), 1);
  }
}

TEST(PeriodicThread, KeepsTheStepsStateAndLetsTheLastStepEnd) {
  const Future<bool> is_in_fifth;
  std::atomic<int> ended{0};
  PeriodicThread thread;
  thread.start([&, step = 0]() mutable -> std::chrono::milliseconds {
    if (++step < 5) return 1ms;
    is_in_fifth.set_value(true);
    sleep_for(20ms);
    ended = step;
    return 1h;
  });
  is_in_fifth.get();
  thread.stop();
  EXPECT_EQ(ended, 5);
}

}  // namespace
}  // namespace lynxdb::base
