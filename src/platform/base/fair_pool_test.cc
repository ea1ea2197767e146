// A tenant that blocks every thread and fills the queue delays only itself.
#include "platform/base/fair_pool.h"

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <latch>
#include <numeric>
#include <string>
#include <vector>

namespace lynxdb::base {
namespace {

TEST(FairPool, RunsAnotherTenantWhileOneHoldsEverything) {
  std::latch both_run(2);
  std::latch release(1);
  std::atomic<int> queued_ran{0};
  std::promise<void> other_ran;
  FairPool pool(2, 3);
  for (int i = 0; i < 2; ++i)
    EXPECT_TRUE(pool.try_submit("a", [&] {
      both_run.count_down();
      release.wait();
    }));
  both_run.wait();
  for (int i = 0; i < 4; ++i) EXPECT_EQ(pool.try_submit("a", [&] { ++queued_ran; }), i < 3);
  EXPECT_TRUE(pool.try_submit("b", [&] { other_ran.set_value(); }));
  EXPECT_EQ(other_ran.get_future().wait_for(std::chrono::minutes(1)), std::future_status::ready);
  EXPECT_EQ(queued_ran, 0);
  release.count_down();
  pool.stop();
  EXPECT_EQ(queued_ran, 3);
  EXPECT_FALSE(pool.try_submit("b", [] {}));
}

TEST(FairPool, WithOneThreadEachTenantsTasksRunInOrder) {
  constexpr int kTasks = 200;
  std::vector<std::vector<int>> done(15);  // More tenants than the reserve has room for.
  FairPool pool(1, SIZE_MAX);
  for (int task = 0; task < kTasks; ++task)
    for (std::size_t tenant = 0; tenant < done.size(); ++tenant)
      ASSERT_TRUE(pool.try_submit(std::to_string(tenant),
                                  [&done, tenant, task] { done[tenant].push_back(task); }));
  pool.stop();
  std::vector<int> expected(kTasks);
  std::iota(expected.begin(), expected.end(), 0);
  for (const std::vector<int>& of_tenant : done) EXPECT_EQ(of_tenant, expected);
}

}  // namespace
}  // namespace lynxdb::base
