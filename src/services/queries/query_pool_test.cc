// Every job is run or refused, once; no more run at a time than may; those that wait leave when
// their time is up or nobody wants them.
#include "services/queries/query_pool.h"

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <set>
#include <thread>

#include "platform/base/machine_limits.h"
#include "query/execution/spare_core.h"

namespace lynxdb::queries {
namespace {

using namespace std::chrono_literals;

struct Outcomes {
  std::atomic<int> ran{0};
  std::atomic<int> refused{0};
  std::atomic<int> dropped{0};
  std::atomic<int> running{0};
  std::atomic<int> running_max{0};
  std::atomic<QueryJob::Refusal> last{QueryJob::Refusal::kStopping};
  std::promise<void> gate;
  std::shared_future<void> open = gate.get_future().share();

  // A job that runs until the gate opens or it is cancelled.
  QueryJobPtr job(std::chrono::milliseconds time = 60s) {
    const auto job = std::make_shared<QueryJob>();
    job->deadline = std::chrono::steady_clock::now() + time;
    job->run = [this, raw = job.get()] {
      const int now = ++running;
      int most = running_max;
      while (now > most && !running_max.compare_exchange_weak(most, now)) {
      }
      while (!raw->cancellation.cancelled() && open.wait_for(1ms) != std::future_status::ready) {
      }
      --running;
      ++ran;
    };
    job->refused = [this](QueryJob::Refusal why) {
      last = why;
      ++refused;
    };
    job->dropped = [this] { ++dropped; };
    return job;
  }
};

bool wait_until(const std::function<bool()>& holds) {
  for (int i = 0; i < 5000; ++i) {
    if (holds()) return true;
    std::this_thread::sleep_for(1ms);
  }
  return false;
}

TEST(QueryPool, RunsAFewAtATimeAndRefusesWhatTheQueueCannotHold) {
  Outcomes outcomes;
  QueryPool pool(3, 5);
  for (int i = 0; i < 20; ++i) pool.submit(outcomes.job());
  ASSERT_TRUE(wait_until([&] { return outcomes.running_max >= 3; }));
  EXPECT_EQ(pool.running(), 3U);
  EXPECT_EQ(pool.waiting(), 5U);
  EXPECT_EQ(outcomes.refused, 12);
  EXPECT_EQ(outcomes.last, QueryJob::Refusal::kQueueFull);
  outcomes.gate.set_value();
  EXPECT_TRUE(wait_until([&] { return outcomes.ran == 8; }));
  EXPECT_EQ(outcomes.running_max, 3);
}

TEST(QueryPool, TriesThoseThatWaitWhileHeavyOnesHoldThePlaces) {
  Outcomes held;
  Outcomes light;
  light.gate.set_value();
  QueryPool pool(1, 2);
  const QueryJobPtr heavy = held.job();
  pool.submit(heavy);
  pool.submit(light.job());
  ASSERT_TRUE(wait_until([&] { return held.running == 1; }));
  EXPECT_EQ(light.ran, 0);
  heavy->cpu.add(1s);
  ASSERT_TRUE(wait_until([&] { return light.ran == 1 && pool.waiting() == 0; }));

  // One is tried, and counts as one that waits. It has the next place.
  for (int i = 0; i < 3; ++i) pool.submit(held.job());
  ASSERT_TRUE(wait_until([&] { return held.running == 2; }));
  EXPECT_EQ(pool.running(), 1U);
  EXPECT_EQ(pool.waiting(), 2U);
  EXPECT_EQ(held.refused, 1);
  heavy->cancellation.cancel();
  ASSERT_TRUE(wait_until([&] { return pool.waiting() == 1; }));
  EXPECT_EQ(held.running, 1);
}

TEST(QueryPool, WhileMemoryIsFullAJobWaitsUnlessNoneRuns) {
  Outcomes held;
  Outcomes late;
  late.gate.set_value();
  std::atomic<bool> is_full{true};
  QueryPool pool(3, 5, [] { return true; }, [&is_full] { return is_full.load(); });
  pool.submit(held.job());
  ASSERT_TRUE(wait_until([&] { return held.running == 1; }));
  pool.submit(late.job(1ms));
  pool.submit(late.job());
  ASSERT_TRUE(wait_until([&] { return late.refused == 1; }));
  EXPECT_EQ(late.last, QueryJob::Refusal::kWaitedTooLong);
  EXPECT_EQ(late.ran, 0);
  is_full = false;
  EXPECT_TRUE(wait_until([&] { return late.ran == 1; }));
}

TEST(QueryPool, TriesAJobThoughMemoryRunsShortWhileItBegins) {
  Outcomes held;
  Outcomes light;
  light.gate.set_value();
  std::set<std::thread::id> asked;
  QueryPool pool(1, 2, [&asked] { return asked.insert(std::this_thread::get_id()).second; });
  const QueryJobPtr heavy = held.job();
  pool.submit(heavy);
  ASSERT_TRUE(wait_until([&] { return held.running == 1; }));
  heavy->cpu.add(1s);
  pool.submit(light.job());
  EXPECT_TRUE(wait_until([&] { return light.ran == 1; }));
}

TEST(QueryPool, RefusesThoseThatWaitedTooLong) {
  Outcomes outcomes;
  QueryPool pool(1, 5);
  pool.submit(outcomes.job());
  ASSERT_TRUE(wait_until([&] { return pool.running() == 1; }));
  pool.submit(outcomes.job(50ms));
  EXPECT_TRUE(wait_until([&] { return outcomes.refused == 1; }));
  EXPECT_EQ(outcomes.last, QueryJob::Refusal::kWaitedTooLong);
  EXPECT_EQ(pool.waiting(), 0U);
  outcomes.gate.set_value();
}

TEST(QueryPool, DropsThoseThatNobodyWantsAnyMore) {
  Outcomes outcomes;
  QueryPool pool(1, 5);
  const QueryJobPtr first = outcomes.job();
  pool.submit(first);
  ASSERT_TRUE(wait_until([&] { return pool.running() == 1; }));
  const QueryJobPtr second = outcomes.job();
  pool.submit(second);
  second->cancellation.cancel();
  EXPECT_TRUE(wait_until([&] { return pool.waiting() == 0; }));
  first->cancellation.cancel();
  EXPECT_TRUE(wait_until([&] { return pool.running() == 0; }));
  pool.stop();
  EXPECT_EQ(outcomes.ran, 1);
  EXPECT_EQ(outcomes.dropped, 1);
  EXPECT_EQ(outcomes.refused, 0);
}

TEST(QueryPool, TakesNewLimits) {
  Outcomes outcomes;
  QueryPool pool(1, 0);
  pool.submit(outcomes.job());
  ASSERT_TRUE(wait_until([&] { return pool.running() == 1; }));
  pool.submit(outcomes.job());
  EXPECT_EQ(outcomes.refused, 1);
  pool.set_limits(3, 0);
  pool.submit(outcomes.job());
  pool.submit(outcomes.job());
  EXPECT_TRUE(wait_until([&] { return pool.running() == 3; }));
  outcomes.gate.set_value();
}

TEST(QueryPool, GivesNewPlacesToThoseThatAlreadyWait) {
  Outcomes outcomes;
  QueryPool pool(1, 10);
  for (int i = 0; i < 10; ++i) pool.submit(outcomes.job());
  ASSERT_TRUE(wait_until([&] { return outcomes.running == 1; }));
  pool.set_limits(8, 10);
  EXPECT_TRUE(wait_until([&] { return outcomes.running == 8; }));
}

TEST(QueryPool, EndsEverythingWhenItStops) {
  Outcomes outcomes;
  QueryPool pool(2, 10);
  for (int i = 0; i < 6; ++i) pool.submit(outcomes.job());
  ASSERT_TRUE(wait_until([&] { return pool.running() == 2; }));
  pool.stop();
  // Those that had not begun yet are refused like those that waited: each is answered.
  EXPECT_EQ(outcomes.ran + outcomes.refused, 6);
  EXPECT_GE(outcomes.refused, 4);
  const int before = outcomes.refused;
  pool.submit(outcomes.job());
  EXPECT_EQ(outcomes.last, QueryJob::Refusal::kStopping);
  EXPECT_EQ(outcomes.refused, before + 1);
}

TEST(QueryPool, RunsOrRefusesEveryJobOfManyThreads) {
  Outcomes outcomes;
  outcomes.gate.set_value();
  constexpr int kThreads = 4;
  constexpr int kJobs = 500;
  {
    QueryPool pool(3, 10);
    std::vector<std::thread> threads;
    for (int t = 0; t < kThreads; ++t)
      threads.emplace_back([&] {
        for (int i = 0; i < kJobs; ++i) pool.submit(outcomes.job());
      });
    for (std::thread& thread : threads) thread.join();
    EXPECT_TRUE(wait_until([&] { return pool.waiting() == 0 && pool.running() == 0; }));
  }
  EXPECT_EQ(outcomes.ran + outcomes.refused, kThreads * kJobs);
  EXPECT_LE(outcomes.running_max, 3);
}

TEST(QueryPool, RunsAnotherTenantsJobWhileOneHoldsEveryPlaceAndTheQueue) {
  Outcomes greedy;
  Outcomes other;
  QueryPool pool(4, 20);
  std::vector<QueryJobPtr> held;
  for (int i = 0; i < 30; ++i) pool.submit(held.emplace_back(greedy.job()));
  ASSERT_TRUE(wait_until([&] { return greedy.running == 4; }));
  for (int i = 0; i < 4; ++i) {
    const QueryJobPtr job = other.job();
    job->tenant = "other";
    pool.submit(job);
  }
  ASSERT_TRUE(wait_until([&] { return other.running == 1; }));
  EXPECT_EQ(query::SpareCore::of_process().is_kept(), base::usable_cores() > 1);
  EXPECT_EQ(greedy.refused, 6);
  EXPECT_EQ(other.refused, 1);  // A tenth of 24 is 3.

  // The first place that is freed repays the reserve. The second goes to who has fewer.
  held[0]->cancellation.cancel();
  held[1]->cancellation.cancel();
  EXPECT_TRUE(wait_until([&] { return other.running == 2 && greedy.running == 2; }));
  EXPECT_EQ(pool.running(), 4U);
}

}  // namespace
}  // namespace lynxdb::queries
