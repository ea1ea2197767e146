// Results come in order and each job runs once. Other threads are used only after a cache miss, and
// only within the window.
#include "query/scan/jobs_ahead.h"

#include <gtest/gtest.h>

#include <atomic>
#include <latch>
#include <thread>

#include "platform/base/stop_scope.h"
#include "platform/io/local_object_store.h"
#include "platform/io/memory_file.h"

namespace lynxdb::scan {
namespace {

class JobsAheadTest : public ::testing::Test {
 protected:
  using Number = Result<std::size_t>;

  JobsAhead<std::size_t> hundred_jobs(std::function<Number(std::size_t)> job) {
    return {&remote_, account_, [] { return false; }, 100, std::move(job)};
  }
  static void miss_cache() {
    FetchScope::current()->set_waiting(true);
    FetchScope::current()->set_waiting(false);
  }

  io::MemoryFileSystem files_{base::real_clock()};
  std::unique_ptr<io::ObjectStore> objects_ =
      *io::LocalObjectStore::open(files_, "/objects", base::real_clock());
  std::unique_ptr<io::RangeCache> cache_ = *io::RangeCache::open(files_, "/cache", *objects_, {});
  RemoteSegments remote_{*cache_, 8};
  event::ScanCounters counters_;
  FetchAccount account_{counters_};
};

TEST_F(JobsAheadTest, StaysOnTheConsumersThreadWithoutAMiss) {
  auto jobs = hundred_jobs([consumer = std::this_thread::get_id()](std::size_t i) -> Number {
    EXPECT_EQ(std::this_thread::get_id(), consumer);
    return i;
  });
  for (std::size_t i = 0; i < 100; ++i) EXPECT_EQ(jobs.next().value(), i);
}

TEST_F(JobsAheadTest, RunsItsWindowInParallelAndStopsItAtTheEnd) {
  std::atomic<int> started{0};
  std::latch together(4);
  {
    auto jobs = hundred_jobs([&](std::size_t i) -> Number {
      ++started;
      miss_cache();
      if (i < 4) together.arrive_and_wait();
      while (i > 0 && !base::must_stop()) std::this_thread::yield();
      return i;
    });
    jobs.set_window(3);
    EXPECT_EQ(jobs.next().value(), 0U);
  }
  EXPECT_EQ(started, 4);
}

TEST_F(JobsAheadTest, ReportsAFailureInItsPlace) {
  std::atomic<int> runs{0};
  auto jobs = hundred_jobs([&](std::size_t i) -> Number {
    ++runs;
    miss_cache();
    if (i == 40) return Error{ErrorCode::kUnavailable, "no store"};
    return i;
  });
  for (std::size_t i = 0; i < 100; ++i) {
    const Number number = jobs.next();
    EXPECT_EQ(number ? *number : 999, i == 40 ? 999 : i);
  }
  EXPECT_EQ(runs, 100);
}

}  // namespace
}  // namespace lynxdb::scan
