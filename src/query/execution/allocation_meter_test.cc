// The meter fails a query that grows far beyond its reservations, and no other query.
#include "query/execution/allocation_meter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <thread>

#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"
#include "query/execution/spill.h"

namespace lynxdb::query {
namespace {

// Stands in for the allocator on the thread that creates it.
class FakeHeap {
 public:
  FakeHeap() { allocation_counters = {&allocated_, &freed_}; }
  ~FakeHeap() { allocation_counters = {}; }
  FakeHeap(const FakeHeap&) = delete;
  FakeHeap& operator=(const FakeHeap&) = delete;

  void allocate_mb(std::uint64_t size) { allocated_ += size << 20U; }
  void free_mb(std::uint64_t size) { freed_ += size << 20U; }

 private:
  std::uint64_t allocated_ = 0;
  std::uint64_t freed_ = 0;
};

struct MeteredQuery : ::testing::Test {
  bool runs_after_mb(std::uint64_t size) {
    heap.allocate_mb(size);
    return execution.cancellation.check().has_value();
  }

  FakeHeap heap;
  SpillSpace spill{"", 0};
  Execution execution{100U << 20U, spill};
  AllocationMeter meter{execution};
  MeterScope scope{&meter};
};

TEST(AllocationMeter, InvitesNoRetryOfAQueryThatOutgrowsThePool) {
  FakeHeap heap;
  SpillSpace spill("", 0);
  base::MemoryPool pool(100U << 20U);
  Execution execution(1U << 30U, spill, nullptr, &pool);
  AllocationMeter meter(execution);
  const MeterScope scope(&meter);
  heap.allocate_mb(500);
  const Error error = execution.cancellation.check().error();
  EXPECT_EQ(error.cause, ErrorCause::kNone);
  EXPECT_EQ(error.suggestion, "work on fewer rows or fields, or enlarge the pool");
}

TEST_F(MeteredQuery, FailsForGoodBeforeItHoldsTwiceItsLimit) {
  base::MemoryReservation reserved(execution.memory);
  ASSERT_TRUE(reserved.resize(100U << 20U));
  EXPECT_TRUE(runs_after_mb(175));
  ASSERT_FALSE(runs_after_mb(1));
  heap.free_mb(176);
  const Error error = execution.cancellation.check().error();
  EXPECT_EQ(error.code, ErrorCode::kOutOfBudget);
  EXPECT_THAT(error.message, ::testing::HasSubstr("query.max_query_memory_bytes"));
}

TEST_F(MeteredQuery, ALargeAllocationIsNoticedAtTheNextRow) {
  const ExpressionMemory made(execution);
  EXPECT_FALSE(interrupted());
  heap.allocate_mb(101);
  EXPECT_TRUE(interrupted());
  EXPECT_TRUE(interrupted_before(0));
}

TEST_F(MeteredQuery, IsCreditedWithWhatItsOtherThreadsFree) {
  for (int i = 0; i < 5; ++i) {
    EXPECT_TRUE(runs_after_mb(90));
    std::thread([inherited = AllocationMeter::current()] {
      FakeHeap other;
      const MeterScope metered(inherited);
      other.free_mb(90);
    }).join();
  }
}

TEST_F(MeteredQuery, IsNotChargedForCachesOrForRowsThatHaveLeft) {
  EXPECT_TRUE(unmetered([&] { return runs_after_mb(1000); }));
  EXPECT_TRUE(runs_after_mb(90));
  unmetered([&] { heap.free_mb(90); });
  EXPECT_TRUE(runs_after_mb(90));
  meter.reset();
  EXPECT_TRUE(runs_after_mb(90));
}

TEST_F(MeteredQuery, EarnsNothingByFreeingWhatOthersAllocated) {
  heap.free_mb(1000);
  EXPECT_TRUE(runs_after_mb(0));
  EXPECT_FALSE(runs_after_mb(101));
}

}  // namespace
}  // namespace lynxdb::query
