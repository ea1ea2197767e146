// Every submitted task runs once, also when the queue is full.
#include "platform/base/thread_pool.h"

#include <atomic>
#include <future>
#include <vector>

#include <gtest/gtest.h>

namespace lynxdb::base {
namespace {

TEST(ThreadPool, RunsEveryTaskOnce) {
  std::atomic<int> runs{0};
  {
    ThreadPool pool(3, /*queue_max=*/2);
    for (int i = 0; i < 1000; ++i) pool.submit([&runs] { ++runs; });
  }
  EXPECT_EQ(runs, 1000);
}

TEST(ThreadPool, RefusesTasksBeyondItsQueueAndFinishesTheOthers) {
  std::promise<void> started;
  std::promise<void> released;
  std::vector<int> runs;
  {
    ThreadPool pool(1, /*queue_max=*/2);
    ASSERT_TRUE(pool.try_submit([&, release = released.get_future().share()] {
      started.set_value();
      release.wait();
    }));
    started.get_future().wait();
    for (int i = 0; i < 4; ++i)
      EXPECT_EQ(pool.try_submit([&runs, i] { runs.push_back(i); }), i < 2);
    EXPECT_EQ(pool.waiting(), 2U);
    released.set_value();
  }
  EXPECT_EQ(runs, (std::vector{0, 1}));
}

TEST(ThreadPool, FinishesItsTasksWhenStoppedAndThenRefuses) {
  std::atomic<int> runs{0};
  ThreadPool pool(2);
  for (int i = 0; i < 100; ++i) EXPECT_TRUE(pool.try_submit([&runs] { ++runs; }));
  pool.stop();
  EXPECT_EQ(runs, 100);
  EXPECT_FALSE(pool.try_submit([&runs] { ++runs; }));
  pool.stop();
  EXPECT_EQ(runs, 100);
}

}  // namespace
}  // namespace lynxdb::base
