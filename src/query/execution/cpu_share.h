// The CPU time that one query has used, which decides the lane that its workers queue in
// (cpu_turns.h).
#pragma once

#include <atomic>
#include <chrono>

#include "platform/base/mutex.h"

namespace lynxdb::query {

class CpuLane;
struct CpuLanes;

// Thread-safe.
class CpuShare {
 public:
  static constexpr std::chrono::milliseconds kLightMax{25};

  CpuShare();  // In the lanes of this process.
  explicit CpuShare(CpuLanes& lanes) : lanes_(lanes) {}

  void add(std::chrono::nanoseconds used) { used_ns_ += used.count(); }
  bool is_heavy() const { return std::chrono::nanoseconds(used_ns_.load()) > kLightMax; }
  // For a fragment of a query that is already heavy on another node.
  void make_heavy() { add(2 * kLightMax); }
  // A query on trial pauses from when it becomes heavy until the trial is over.
  void set_on_trial(bool is_on_trial) EXCLUDES(mutex_);
  // While it is light, its workers go to the head of the lane: for a query whose tenant would
  // otherwise wait behind the many queries of another.
  void let_go_first() { goes_first_ = true; }

 private:
  friend class TurnScope;

  // Null once base::must_stop().
  CpuLane* lane() EXCLUDES(mutex_);

  CpuLanes& lanes_;
  std::atomic<std::chrono::nanoseconds::rep> used_ns_{0};
  std::atomic<bool> goes_first_{false};
  base::Mutex mutex_;
  base::CondVar admitted_;
  bool is_on_trial_ GUARDED_BY(mutex_) = false;
};

}  // namespace lynxdb::query
