// A thread pool whose threads and queue are shared among tenants by the rule of fair_share.h.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "platform/base/fair_share.h"
#include "platform/base/mutex.h"
#include "platform/base/thread.h"

namespace lynxdb::base {

// Thread-safe. With one tenant it behaves like a ThreadPool. Tasks must not throw.
class FairPool {
 public:
  FairPool(std::size_t threads, std::size_t queue_max);
  ~FairPool() { stop(); }

  // False, and the task is dropped, if the queue has no room for this tenant or after stop().
  bool try_submit(std::string_view tenant, std::function<void()> task) EXCLUDES(mutex_);
  // Finishes what was accepted. Idempotent.
  void stop() EXCLUDES(mutex_);

 private:
  void work() EXCLUDES(mutex_);
  const std::string* next_tenant() const REQUIRES(mutex_);
  void add_worker_if_needed() REQUIRES(mutex_);

  Mutex mutex_;
  CondVar idle_;
  FairShare running_ GUARDED_BY(mutex_);
  FairShare waiting_ GUARDED_BY(mutex_);
  FairQueue<std::function<void()>> queue_ GUARDED_BY(mutex_);
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::size_t workers_ GUARDED_BY(mutex_) = 0;
};

}  // namespace lynxdb::base
