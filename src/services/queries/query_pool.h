// Runs queries: a few at a time, the others wait in a bounded queue, each up to its deadline.
//
// Nobody knows beforehand that a query is light. So while heavy ones hold places, as many of those
// that wait as there are places run on trial: a light one is answered, a heavy one soon stands
// still until it has a place (execution/cpu_turns.h).
//
// Places, trials and the queue are each shared among tenants (base/fair_share.h).
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "platform/base/fair_share.h"
#include "platform/base/mutex.h"
#include "query/execution/cpu_share.h"
#include "query/execution/execution.h"

namespace lynxdb::queries {

// One query that waits or runs.
struct QueryJob {
  enum class Refusal : std::uint8_t { kQueueFull, kWaitedTooLong, kStopping };

  std::string tenant;
  std::chrono::steady_clock::time_point deadline;
  query::Cancellation cancellation;  // Set when nobody wants the answer any more.
  query::CpuShare cpu;
  std::function<void()> run;              // On a thread of the pool; looks at `cancellation`.
  std::function<void(Refusal)> refused;   // Instead of run.
  std::function<void()> dropped = [] {};  // Instead of both: it was cancelled while it waited.
};
using QueryJobPtr = std::shared_ptr<QueryJob>;

// Thread-safe. Jobs run on the shared threads of the process (base/shared_threads.h).
class QueryPool {
 public:
  // `has_memory`: for one more on trial. While `is_full`, all wait for those that run. Both are
  // called under a lock.
  QueryPool(
      std::size_t running_max, std::size_t waiting_max,
      std::function<bool()> has_memory = [] { return true; },
      std::function<bool()> is_full = [] { return false; });
  ~QueryPool();  // stop()

  void set_limits(std::size_t running_max, std::size_t waiting_max) EXCLUDES(mutex_);
  // Exactly one of the job's three functions is called, perhaps within submit.
  void submit(const QueryJobPtr& job) EXCLUDES(mutex_);

  std::size_t running() EXCLUDES(mutex_);
  std::size_t waiting() EXCLUDES(mutex_);  // Also those on trial.

  // Refuses what waits and comes, cancels what runs, and waits for it to end. Idempotent.
  void stop() EXCLUDES(mutex_);

 private:
  void call_worker() REQUIRES(mutex_);
  void work() EXCLUDES(mutex_);
  void watch() EXCLUDES(mutex_);
  std::vector<QueryJobPtr> take_expired() REQUIRES(mutex_);
  // Whose job can begin now, or null. It depends on free memory, so it can change under the lock.
  const std::string* next_tenant() const REQUIRES(mutex_);
  bool may_begin() const REQUIRES(mutex_) { return next_tenant() != nullptr; }
  QueryJobPtr begin_next() REQUIRES(mutex_);  // Null if none can.
  void finish(const QueryJobPtr& job) REQUIRES(mutex_);
  void admit_tried() REQUIRES(mutex_);

  const std::function<bool()> has_memory_;
  const std::function<bool()> is_full_;
  base::Mutex mutex_;
  base::CondVar ready_;                          // Work, or the end.
  base::CondVar ended_;                          // No worker is left.
  base::CondVar queued_;                         // For the watch.
  base::FairShare accepted_ GUARDED_BY(mutex_);  // Every job that waits, is on trial or runs.
  base::FairShare places_ GUARDED_BY(mutex_);
  base::FairShare trials_ GUARDED_BY(mutex_);
  base::FairQueue<QueryJobPtr> waiting_ GUARDED_BY(mutex_);
  std::vector<QueryJobPtr> running_ GUARDED_BY(mutex_);
  std::deque<QueryJobPtr> on_trial_ GUARDED_BY(mutex_);
  std::size_t idle_threads_ GUARDED_BY(mutex_) = 0;
  bool stopping_ GUARDED_BY(mutex_) = false;
  std::size_t workers_ GUARDED_BY(mutex_) = 0;
  std::thread watch_;
};

}  // namespace lynxdb::queries
