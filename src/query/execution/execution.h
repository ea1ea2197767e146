// What every part of a running query shares: limits, cancellation, the query's clock, hints.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <mutex>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "platform/base/memory_budget.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"

namespace lynxdb::query {

class CpuShare;       // execution/cpu_turns.h
class SpillSpace;     // execution/spill.h
class LookupSession;  // query/engine/run/lookup_session.h

// Advice and warnings for the user, collected from all threads; each text once, at most 100.
class Hints {
 public:
  void add(std::string text) EXCLUDES(mutex_);
  // Says that a figure of the result is an estimate. Every format of an answer carries these.
  void add_estimate(std::string text) EXCLUDES(mutex_);
  std::vector<std::string> list() const EXCLUDES(mutex_);  // Estimates first.
  std::vector<std::string> estimates() const EXCLUDES(mutex_);

 private:
  mutable base::Mutex mutex_;
  std::vector<std::string> texts_ GUARDED_BY(mutex_);
  std::vector<std::string> estimates_ GUARDED_BY(mutex_);
};

// Set once, read everywhere; operators look at it at least once per batch.
class Cancellation {
 public:
  Cancellation() = default;
  // Also cancelled when `parent` is, which must outlive it: for a part that may end before the
  // query.
  explicit Cancellation(const Cancellation* parent) : parent_(parent) {}

  void cancel() { cancelled_.store(true, std::memory_order_relaxed); }
  bool cancelled() const {
    return cancelled_.load(std::memory_order_relaxed) ||
           (parent_ != nullptr && parent_->cancelled());
  }
  void set_deadline(std::chrono::steady_clock::time_point deadline) { deadline_ = deadline; }
  std::chrono::steady_clock::time_point deadline() const { return deadline_; }
  // Stops the query from code that cannot return an error. The first error counts.
  void fail(Error error);
  bool has_failed() const { return has_failed_.load(std::memory_order_acquire); }
  // Once the query must stop: kCancelled, kTimeout, or the error given to fail().
  Result<> check() const;

 private:
  const Cancellation* parent_ = nullptr;
  std::atomic<bool> cancelled_{false};
  std::once_flag failing_;
  std::atomic<bool> has_failed_{false};
  std::optional<Error> failure_;
  std::chrono::steady_clock::time_point deadline_ = std::chrono::steady_clock::time_point::max();
};

// One per running query; outlives every operator of it. Thread-safe members only.
struct Execution {
  // As a part of something larger: ends when `parent` does, takes its memory from `pool`. Both may
  // be null, and must outlive it.
  Execution(std::size_t memory_limit_bytes, SpillSpace& spill_space,
            const Cancellation* parent = nullptr, base::MemoryBudget* pool = nullptr)
      : memory(memory_limit_bytes, pool), spill(spill_space), cancellation(parent) {}

  base::MemoryBudget memory;
  SpillSpace& spill;
  Cancellation cancellation;
  Hints hints;
  std::int64_t now_ns = 0;  // Start of the query: now(), the same everywhere.
  // Of the timechart that ran last, where its events decided how long the buckets are.
  std::atomic<std::int64_t> fitted_span_ns{0};
  std::size_t threads = 1;           // Workers for the parallel part.
  CpuShare* cpu = nullptr;           // Null: they take no turns with those of other queries.
  LookupSession* lookups = nullptr;  // Null while a query is only checked.
};

inline constexpr std::size_t kBatchRows =
    4096;  // Rows per batch that operators aim at when they build output.

// The numbers of `count` rows or groups, from `first` on.
inline std::vector<std::uint32_t> row_numbers(std::size_t count, std::size_t first = 0) {
  std::vector<std::uint32_t> numbers(count);
  std::iota(numbers.begin(), numbers.end(), static_cast<std::uint32_t>(first));
  return numbers;
}

}  // namespace lynxdb::query
