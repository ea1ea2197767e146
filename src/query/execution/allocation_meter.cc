#include "query/execution/allocation_meter.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "query/execution/budget_error.h"
#include "query/execution/execution.h"
#include "query/execution/query_scopes.h"

// Null unless the program is linked with jemalloc.
extern "C" [[gnu::weak]] int mallctl(const char* name, void* value, std::size_t* value_bytes,
                                     void* new_value, std::size_t new_value_bytes);

namespace lynxdb::query {
namespace {

const std::uint64_t* jemalloc_counter(const char* name) {
  const std::uint64_t* counter = nullptr;
  std::size_t size = sizeof counter;
  const bool exists =
      mallctl != nullptr && mallctl(name, static_cast<void*>(&counter), &size, nullptr, 0) == 0;
  return exists ? counter : &AllocationCounters::kNone;
}

// It may wrap around; only differences matter.
std::uint64_t thread_balance() {
  return *allocation_counters.allocated - *allocation_counters.freed;
}

}  // namespace

std::size_t allocated_by_process() {
  std::uint64_t epoch = 1;  // Writing it refreshes the statistics.
  std::size_t bytes = 0;
  std::size_t size = sizeof bytes;
  const bool is_known = mallctl != nullptr &&
                        mallctl("epoch", nullptr, nullptr, &epoch, sizeof epoch) == 0 &&
                        mallctl("stats.allocated", &bytes, &size, nullptr, 0) == 0;
  return is_known ? bytes : 0;
}

AllocationMeter* AllocationMeter::current() {
  return query_scopes.meter == nullptr ? nullptr : query_scopes.meter->meter_;
}

void AllocationMeter::add(std::int64_t bytes) {
  std::int64_t before = grown_bytes_.load(std::memory_order_relaxed);
  while (!grown_bytes_.compare_exchange_weak(before, std::max<std::int64_t>(before + bytes, 0),
                                             std::memory_order_relaxed)) {
  }
  // The peak, because operators may release a reservation before they free its memory.
  const base::MemoryBudget& budget = execution_.memory;
  const std::int64_t unreserved = before + bytes - static_cast<std::int64_t>(budget.peak_bytes());
  const std::size_t slack = kSlackPerThreadBytes * (execution_.threads + 1);
  // A query that has reserved most of its limit must be stopped before it holds twice as much.
  const std::size_t limit = budget.limit_bytes();
  const std::size_t allowed = limit - (std::min(budget.peak_bytes(), limit) / 4);
  if (std::cmp_less_equal(unreserved, std::max(allowed, slack))) return;
  if (limit < budget.own_limit_bytes() && budget.is_limited_by_pool())
    return execution_.cancellation.fail(
        pool_exhausted(budget, "the query", static_cast<std::size_t>(before + bytes)));
  execution_.cancellation.fail(
      {ErrorCode::kOutOfBudget,
       fmt::format("allocated {} bytes, more than the query's memory limit of {} bytes "
                   "(--max-memory, query.max_query_memory_bytes)",
                   before + bytes, budget.limit_bytes()),
       "raise the limit, or work on fewer or smaller values"});
}

MeterScope::MeterScope(AllocationMeter* meter)
    : outer_(query_scopes.meter),
      meter_(meter),
      credited_(meter == nullptr && outer_ != nullptr ? outer_->credited_ : meter) {
  if (allocation_counters.allocated == &AllocationCounters::kNone)
    allocation_counters = {jemalloc_counter("thread.allocatedp"),
                           jemalloc_counter("thread.deallocatedp")};
  if (outer_ != nullptr) outer_->report();
  reported_balance_ = thread_balance();
  query_scopes.meter = this;
}

MeterScope::~MeterScope() {
  report();
  query_scopes.meter = outer_;
  if (outer_ != nullptr) outer_->reported_balance_ = reported_balance_;
}

void MeterScope::poll() {
  // Smaller steps would make the workers contend for the meter.
  constexpr std::int64_t kReportedBytesMin = 256 << 10;
  MeterScope* const scope = query_scopes.meter;
  if (scope == nullptr || scope->meter_ == nullptr) return;
  const auto bytes = static_cast<std::int64_t>(thread_balance() - scope->reported_balance_);
  if (std::abs(bytes) >= kReportedBytesMin) scope->report();
}

void MeterScope::report() {
  const std::uint64_t before = std::exchange(reported_balance_, thread_balance());
  const auto bytes = static_cast<std::int64_t>(reported_balance_ - before);
  AllocationMeter* const meter = bytes < 0 ? credited_ : meter_;
  if (meter != nullptr && bytes != 0) meter->add(bytes);
}

}  // namespace lynxdb::query
