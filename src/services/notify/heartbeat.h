// Tells an outside monitor that rules are being evaluated. It raises the alarm when this stops.
#pragma once

#include <atomic>
#include <chrono>
#include <string>
#include <thread>

#include "platform/base/mutex.h"
#include "services/notify/dispatcher.h"

namespace lynxdb::notify {

// Thread-safe. A failed request is not retried: the next beat follows.
class Heartbeat {
 public:
  Heartbeat(DispatcherOptions options, std::string url);
  ~Heartbeat();
  Heartbeat(const Heartbeat&) = delete;
  Heartbeat& operator=(const Heartbeat&) = delete;

  void beat() EXCLUDES(mutex_);
  void forget_error() EXCLUDES(mutex_);
  std::string error() const EXCLUDES(mutex_);

 private:
  bool wait_for_beat() EXCLUDES(mutex_);
  void request() EXCLUDES(mutex_);

  const DispatcherOptions options_;
  const config::ReceiverConfig monitor_;
  std::atomic<bool> is_stopping_{false};
  mutable base::Mutex mutex_;
  base::CondVar changed_;
  bool is_due_ GUARDED_BY(mutex_) = false;
  std::chrono::steady_clock::time_point quiet_until_ GUARDED_BY(mutex_);
  std::string error_ GUARDED_BY(mutex_);
  std::thread thread_;
};

}  // namespace lynxdb::notify
