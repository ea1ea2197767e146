// Repeats a step until it is stopped. A step has a thread to itself and may block; between steps,
// the thread goes back to the process (shared_threads.h).
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <utility>

#include "platform/base/mutex.h"
#include "platform/base/shared_threads.h"
#include "platform/base/thread.h"

namespace lynxdb::base {

// start() and stop() are for one thread.
class PeriodicThread {
 public:
  PeriodicThread() = default;
  ~PeriodicThread() { stop(); }
  PeriodicThread(const PeriodicThread&) = delete;
  PeriodicThread& operator=(const PeriodicThread&) = delete;

  // `step` returns how long to wait until the next one. The first step always runs. Once.
  void start(std::function<std::chrono::milliseconds()> step) EXCLUDES(mutex_);
  // Lets the step under way end. Idempotent.
  void stop() EXCLUDES(mutex_);

 private:
  void run_step() EXCLUDES(mutex_);

  std::function<std::chrono::milliseconds()> step_;
  Mutex mutex_;
  CondVar ended_;
  std::optional<SharedThreads::TimerId> timer_ GUARDED_BY(mutex_);
  bool is_active_ GUARDED_BY(mutex_) = false;
  bool stopping_ GUARDED_BY(mutex_) = false;
};

}  // namespace lynxdb::base
