// Runs a limited number of tasks at a time, from a bounded queue. An idle pool holds no thread
// (shared_threads.h).
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <vector>

#include "platform/base/mutex.h"
#include "platform/base/thread.h"

namespace lynxdb::base {

// Thread-safe. While `queue_max` tasks wait, `submit` blocks and `try_submit` refuses. The
// destructor finishes what was accepted. Tasks must not throw, and must not submit to their own
// pool and wait for it.
class ThreadPool {
 public:
  explicit ThreadPool(std::size_t threads, std::size_t queue_max = 1024);
  ~ThreadPool() { stop(); }
  ThreadPool(const ThreadPool&) = delete;
  ThreadPool& operator=(const ThreadPool&) = delete;

  void submit(std::function<void()> task) EXCLUDES(mutex_);
  // False, and the task is dropped, if the queue is full or stop() has been called.
  bool try_submit(std::function<void()> task) EXCLUDES(mutex_);
  // Tasks that have not started.
  std::size_t waiting() EXCLUDES(mutex_);
  // Finishes what was accepted. Idempotent.
  // submit() must not be called afterwards.
  void stop() EXCLUDES(mutex_);

 private:
  // True if the caller must start another worker.
  bool enqueue(std::function<void()> task) REQUIRES(mutex_);
  void work() EXCLUDES(mutex_);

  const std::size_t threads_max_;
  const std::size_t queue_max_;
  Mutex mutex_;
  CondVar idle_;
  CondVar room_;
  std::deque<std::function<void()>> queue_ GUARDED_BY(mutex_);
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::size_t threads_ GUARDED_BY(mutex_) = 0;
};

}  // namespace lynxdb::base
