// Stops a query whose threads allocate far more than it has reserved, so that code which forgets to
// reserve cannot exhaust the node (docs/decisions/008-allocator.md).
//
// It reads the counters that jemalloc keeps for each thread, so allocating costs nothing extra.
// With another allocator, as under a sanitizer, it measures nothing. The measure is a lower bound:
// every free counts, but allocations do not where their memory may outlive the query.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>

namespace lynxdb::query {

struct Execution;

// The bytes that this thread has ever allocated and freed. The first MeterScope points them at the
// allocator's counters, unless a test has supplied its own.
struct AllocationCounters {
  static constexpr std::uint64_t kNone = 0;

  // Volatile, because compilers assume that malloc() changes no visible memory.
  const volatile std::uint64_t* allocated = &kNone;
  const volatile std::uint64_t* freed = &kNone;
};
inline thread_local AllocationCounters allocation_counters;

// The bytes that the process has allocated and not freed. 0 with another allocator.
std::size_t allocated_by_process();

// Thread-safe. Fails `execution`, which must outlive it, with kOutOfBudget.
class AllocationMeter {
 public:
  // Batches in flight and scratch buffers are not reserved, however small the limit is.
  static constexpr std::size_t kSlackPerThreadBytes = std::size_t{32} << 20U;

  explicit AllocationMeter(Execution& execution) : execution_(execution) {}

  // The meter that counts this thread's allocations, or null. Pass it on to helper threads.
  static AllocationMeter* current();

  Execution& execution() const { return execution_; }
  void add(std::int64_t bytes);
  // Call it when rows leave the query, because the meter will not see them freed.
  void reset() { grown_bytes_.store(0, std::memory_order_relaxed); }

 private:
  Execution& execution_;
  std::atomic<std::int64_t> grown_bytes_{0};  // Since the lowest point, so never negative.
};

// While it is the innermost scope, what this thread allocates and frees goes to `meter`.
class MeterScope {
 public:
  // Null suspends the outer scope, except that it is credited with what is freed. Use that around
  // code that fills a shared cache, or hands memory to threads outside the query.
  explicit MeterScope(AllocationMeter* meter);
  ~MeterScope();
  MeterScope(const MeterScope&) = delete;
  MeterScope& operator=(const MeterScope&) = delete;

  // Brings this thread's meter up to date. Cancellation::check() calls it.
  static void poll();

 private:
  friend class AllocationMeter;

  void report();

  MeterScope* const outer_;
  AllocationMeter* const meter_;
  AllocationMeter* const credited_;
  std::uint64_t reported_balance_ = 0;
};

// Calls `work` with the meter suspended.
template <typename Work>
auto unmetered(const Work& work) {
  const MeterScope suspended(nullptr);
  return work();
}

}  // namespace lynxdb::query
