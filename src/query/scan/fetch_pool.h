// Threads that wait for the object store in the place of queries. How many there are has nothing to
// do with the number of cores.
#pragma once

#include <atomic>
#include <cstddef>
#include <deque>
#include <functional>

#include "platform/base/mutex.h"
#include "platform/base/result.h"

namespace lynxdb::scan {

class Fetches;

// Thread-safe. An idle pool holds no thread (base/shared_threads.h). Workers serve all Fetches in
// turn, so that a small query does not wait behind the jobs of a large one.
class FetchPool {
 public:
  explicit FetchPool(std::size_t threads_max) : threads_max_(threads_max) {}
  ~FetchPool();  // No Fetches are left.

 private:
  friend class Fetches;

  void work() EXCLUDES(mutex_);
  void call_worker() REQUIRES(mutex_);

  const std::size_t threads_max_;
  base::Mutex mutex_;
  base::CondVar idle_;
  std::deque<Fetches*> turns_ GUARDED_BY(mutex_);  // Those that have jobs.
  std::size_t workers_ GUARDED_BY(mutex_) = 0;
  bool is_worker_coming_ GUARDED_BY(mutex_) = false;
};

// Jobs of one scan, begun in their order. Nobody waits for a job, and the scan is right without
// any: after the first that fails no more are run. Thread-safe.
class Fetches {
 public:
  using Job = std::function<Result<>()>;

  // Jobs see base::must_stop() once `must_stop` says so, or this ends.
  Fetches(FetchPool& pool, std::function<bool()> must_stop)
      : pool_(pool), must_stop_(std::move(must_stop)) {}
  ~Fetches();  // Waits for those that have begun.

  void add(Job job);
  bool must_stop() const { return has_ended_ || must_stop_(); }

 private:
  friend class FetchPool;

  void run(const Job& job);

  FetchPool& pool_;
  const std::function<bool()> must_stop_;
  std::atomic<bool> has_ended_{false};
  std::atomic<bool> has_failed_{false};
  // Under the pool's mutex.
  std::deque<Job> jobs_;
  std::size_t running_ = 0;
  base::CondVar done_;
};

}  // namespace lynxdb::scan
