// Tells an outside monitor that rules are being evaluated. It raises the alarm when this stops.
#pragma once

#include <atomic>
#include <chrono>
#include <string>

#include "platform/base/mutex.h"
#include "platform/base/thread_pool.h"
#include "services/notify/dispatcher.h"

namespace lynxdb::notify {

// Thread-safe. A failed request is not retried: the next beat follows.
class Heartbeat {
 public:
  Heartbeat(DispatcherOptions options, std::string url);
  ~Heartbeat() { is_stopping_ = true; }
  Heartbeat(const Heartbeat&) = delete;
  Heartbeat& operator=(const Heartbeat&) = delete;

  void beat() EXCLUDES(mutex_);
  void forget_error() EXCLUDES(mutex_);
  std::string error() const EXCLUDES(mutex_);

 private:
  void request() EXCLUDES(mutex_);

  const DispatcherOptions options_;
  const config::ReceiverConfig monitor_;
  std::atomic<bool> is_stopping_{false};
  mutable base::Mutex mutex_;
  std::chrono::steady_clock::time_point quiet_until_ GUARDED_BY(mutex_);
  std::string error_ GUARDED_BY(mutex_);
  base::ThreadPool requests_{1, 1};  // Last: its request uses all of the above.
};

}  // namespace lynxdb::notify
