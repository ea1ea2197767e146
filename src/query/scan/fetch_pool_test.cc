// The pool runs as many jobs at once as it may and no more, also after it has been idle.
#include "query/scan/fetch_pool.h"

#include <gtest/gtest.h>

#include <atomic>
#include <barrier>
#include <cstddef>
#include <latch>

#include "platform/base/shared_threads.h"

namespace lynxdb::scan {
namespace {

TEST(FetchPool, ReachesItsLimitInEveryBurstOnSharedThreads) {
  constexpr std::ptrdiff_t kLimit = 6;
  FetchPool pool(kLimit);
  for (int burst = 0; burst < 50; ++burst) {
    std::atomic<std::ptrdiff_t> running{0};
    std::barrier together(kLimit);
    std::latch done(3 * kLimit);
    Fetches fetches(pool, [] { return false; });
    for (std::ptrdiff_t i = 0; i < 3 * kLimit; ++i) {
      fetches.add([&]() -> Result<> {
        EXPECT_LE(++running, kLimit);
        together.arrive_and_wait();
        EXPECT_GE(base::SharedThreads::of_process().thread_count(), std::size_t{kLimit});
        --running;
        done.count_down();
        return {};
      });
    }
    done.wait();
  }
}

TEST(FetchPool, EndsWhileAWorkerIsStillOnItsWay) {
  for (int round = 0; round < 200; ++round) {
    std::atomic<int> runs{0};
    {
      FetchPool pool(4);
      Fetches fetches(pool, [] { return true; });
      fetches.add([&]() -> Result<> {
        ++runs;
        return {};
      });
    }
    EXPECT_EQ(runs, 0);
  }
}

}  // namespace
}  // namespace lynxdb::scan
