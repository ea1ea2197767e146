// Parallel tasks run once each and at the same time, and an error or a stop reaches all of them.
#include "platform/base/parallel.h"

#include <gtest/gtest.h>

#include <atomic>
#include <latch>
#include <thread>
#include <vector>

#include "platform/base/stop_scope.h"

namespace lynxdb::base {
namespace {

Result<> wait_until_stopped() {
  while (!must_stop()) sleep_for(std::chrono::milliseconds(1));
  return Error{ErrorCode::kCancelled, "stopped"};
}

TEST(Parallel, RunsEachTaskOnceAndSeveralAtATime) {
  std::latch together(4);
  std::vector<int> runs(50);
  EXPECT_TRUE(run_in_parallel(runs.size(), 4, [&](std::size_t i) {
    if (i < 4) together.arrive_and_wait();
    ++runs[i];
    return Result<>();
  }));
  EXPECT_EQ(runs, std::vector<int>(50, 1));
}

TEST(Parallel, TheFirstErrorStopsTheOthers) {
  std::atomic<int> started{0};
  const Result<> done = run_in_parallel(50, 3, [&](std::size_t i) {
    ++started;
    return i == 2 ? Result<>(Error{ErrorCode::kIo, "first"}) : wait_until_stopped();
  });
  EXPECT_EQ(done.error().message, "first");
  EXPECT_LE(started, 3);
}

TEST(Parallel, PassesOnAStopThatOnlyTheCallerEvaluates) {
  std::atomic<bool> has_started{false};
  const auto should_stop = [&, caller = std::this_thread::get_id()] {
    EXPECT_EQ(std::this_thread::get_id(), caller);
    return has_started.load();
  };
  const StopScope scope(should_stop);
  EXPECT_FALSE(run_in_parallel(2, 2, [&](std::size_t /*i*/) {
    has_started = true;
    return wait_until_stopped();
  }));
}

}  // namespace
}  // namespace lynxdb::base
