// Tracks how long committed events have waited to reach the object store.
#pragma once

#include <chrono>
#include <map>
#include <span>
#include <vector>

#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "storage/store/store.h"

namespace lynxdb::storage {

// Samples offsets, so appends pay nothing for it. Thread-safe.
class UnflushedAge {
 public:
  // Returns the time since the oldest unflushed event was first observed, or zero.
  std::chrono::nanoseconds observe(std::span<const PartitionStatus> partitions,
                                   base::Clock::Monotonic now) EXCLUDES(mutex_);

 private:
  struct Sample {
    Offset end = 0;
    base::Clock::Monotonic time;
  };

  base::Mutex mutex_;
  std::map<PartitionId, std::vector<Sample>> samples_ GUARDED_BY(mutex_);  // Oldest first.
};

}  // namespace lynxdb::storage
