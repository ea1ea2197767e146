// Limits the memory of steps that run at the same time and soon end by themselves, such as merges.
// Unlike a MemoryBudget, it makes a step wait and never refuses one.
#pragma once

#include <chrono>
#include <cstdint>
#include <list>
#include <memory>

#include "platform/base/mutex.h"

namespace lynxdb::base {

// Thread-safe. Must outlive its reservations. Steps are admitted in the order of their arrival.
class MemoryGate {
 public:
  // With `patience`, the first waiting step is also admitted once none has begun or ended for that
  // long, so a step that is stuck cannot stop all others.
  explicit MemoryGate(std::uint64_t limit_bytes, std::chrono::milliseconds patience = {})
      : limit_bytes_(limit_bytes), patience_(patience) {}

  // Waits until `bytes` fit or nothing else is reserved. Holds them until the result is destroyed.
  // A gate with patience gives null once must_stop().
  std::shared_ptr<const void> reserve(std::uint64_t bytes) EXCLUDES(mutex_);

  std::uint64_t limit_bytes() const { return limit_bytes_; }
  std::uint64_t used_bytes() const EXCLUDES(mutex_);

 private:
  bool admits(std::uint64_t bytes) const REQUIRES(mutex_);

  const std::uint64_t limit_bytes_;
  const std::chrono::milliseconds patience_;
  mutable Mutex mutex_;
  CondVar changed_;
  std::uint64_t used_bytes_ GUARDED_BY(mutex_) = 0;
  std::list<std::uint64_t> waiting_ GUARDED_BY(mutex_);
  std::chrono::steady_clock::time_point moved_at_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::base
