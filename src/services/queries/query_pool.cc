#include "services/queries/query_pool.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "platform/base/shared_threads.h"
#include "query/execution/spare_core.h"

namespace lynxdb::queries {

QueryPool::QueryPool(std::size_t running_max, std::size_t waiting_max,
                     std::function<bool()> has_memory, std::function<bool()> is_full)
    : has_memory_(std::move(has_memory)),
      is_full_(std::move(is_full)),
      accepted_(running_max + waiting_max),
      places_(running_max),
      trials_(running_max),
      watch_([this] { watch(); }) {}

QueryPool::~QueryPool() { stop(); }

void QueryPool::set_limits(std::size_t running_max, std::size_t waiting_max) {
  const base::MutexLock lock(mutex_);
  accepted_.set_limit(running_max + waiting_max);
  places_.set_limit(running_max);
  trials_.set_limit(running_max);
  admit_tried();
  for (std::size_t i = 0; i < waiting_.size(); ++i) call_worker();
  ready_.notify_all();
}

void QueryPool::call_worker() {
  const std::size_t places = accepted_.tenants() > 1 ? places_.ceiling() : places_.limit();
  if (idle_threads_ >= waiting_.size() || workers_ >= 2 * places) return;
  ++workers_;
  base::SharedThreads::of_process().run([this] { work(); });
}

void QueryPool::submit(const QueryJobPtr& job) {
  std::optional<QueryJob::Refusal> refusal;
  {
    const base::MutexLock lock(mutex_);
    if (stopping_) {
      refusal = QueryJob::Refusal::kStopping;
    } else if (!accepted_.admits(job->tenant)) {
      refusal = QueryJob::Refusal::kQueueFull;
    } else {
      accepted_.take(job->tenant);
      waiting_.push(job->tenant, job);
      call_worker();
      ready_.notify_one();
      queued_.notify_one();
    }
  }
  if (refusal) job->refused(*refusal);
}

std::size_t QueryPool::running() {
  const base::MutexLock lock(mutex_);
  return running_.size();
}

std::size_t QueryPool::waiting() {
  const base::MutexLock lock(mutex_);
  return waiting_.size() + on_trial_.size();
}

const std::string* QueryPool::next_tenant() const {
  if (waiting_.empty() || (!running_.empty() && is_full_())) return nullptr;
  const auto is_heavy = [](const QueryJobPtr& job) { return job->cpu.is_heavy(); };
  const bool may_try = std::ranges::any_of(running_, is_heavy) && has_memory_();
  return waiting_.next(places_,
                       [may_try, places = &places_, trials = &trials_](std::string_view tenant) {
                         return places->admits(tenant) || (may_try && trials->admits(tenant));
                       });
}

QueryJobPtr QueryPool::begin_next() {
  const std::string* tenant = next_tenant();
  if (tenant == nullptr) return nullptr;
  QueryJobPtr job = waiting_.pop(*tenant);
  const bool is_outnumbered = places_.is_outnumbered(job->tenant);
  if (is_outnumbered) job->cpu.let_go_first();
  query::SpareCore::of_process().note_query(job->tenant,
                                            is_outnumbered && places_.total() >= places_.limit());
  job->cpu.set_on_trial(true);
  trials_.take(job->tenant);
  on_trial_.push_back(job);
  admit_tried();
  return job;
}

void QueryPool::finish(const QueryJobPtr& job) {
  places_.give_back(job->tenant, std::erase(running_, job));
  trials_.give_back(job->tenant, std::erase(on_trial_, job));
  accepted_.give_back(job->tenant);
  admit_tried();
}

// They came before all of their tenant's that still wait. The tenant with the fewest places is
// first.
void QueryPool::admit_tried() {
  for (;;) {
    QueryJobPtr best;
    for (const QueryJobPtr& job : on_trial_)
      if (places_.admits(job->tenant) &&
          (best == nullptr || places_.held(job->tenant) < places_.held(best->tenant)))
        best = job;
    if (best == nullptr) return;
    trials_.give_back(best->tenant, std::erase(on_trial_, best));
    places_.take(best->tenant);
    best->cpu.set_on_trial(false);
    running_.push_back(std::move(best));
  }
}

void QueryPool::work() {
  while (true) {
    QueryJobPtr job;
    {
      const base::MutexLock lock(mutex_);
      ++idle_threads_;
      // While jobs wait, a worker stays: one of them may come to be tried at any moment.
      for (job = begin_next(); job == nullptr && !waiting_.empty(); job = begin_next())
        ready_.wait(mutex_);
      --idle_threads_;
      if (job == nullptr) {
        ready_.notify_all();
        if (--workers_ == 0) ended_.notify_all();
        return;
      }
      if (may_begin()) ready_.notify_one();
    }
    bool was_stopped = false;
    const bool is_cancelled = job->cancellation.cancelled();
    if (is_cancelled) {
      // Its client has left, or stop() came before it began: then it is answered like those that
      // wait.
      const base::MutexLock lock(mutex_);
      was_stopped = stopping_;
    } else {
      job->run();
    }
    if (was_stopped)
      job->refused(QueryJob::Refusal::kStopping);
    else if (is_cancelled)
      job->dropped();
    const base::MutexLock lock(mutex_);
    finish(job);
    ready_.notify_one();
  }
}

std::vector<QueryJobPtr> QueryPool::take_expired() {
  const auto now = std::chrono::steady_clock::now();
  std::vector<QueryJobPtr> expired;
  waiting_.erase_if([&, accepted = &accepted_](const QueryJobPtr& job) {
    const bool is_wanted = !job->cancellation.cancelled();
    if (is_wanted && now < job->deadline) return false;
    expired.push_back(job);
    accepted->give_back(job->tenant);
    return true;
  });
  return expired;
}

// Looks after those that wait: leaves their place when their client is gone or their time is up.
void QueryPool::watch() {
  constexpr std::chrono::milliseconds kInterval{20};
  while (true) {
    std::vector<QueryJobPtr> expired;
    {
      const base::MutexLock lock(mutex_);
      while (waiting_.empty() && !stopping_) queued_.wait(mutex_);
      if (stopping_) return;
      queued_.wait_until(mutex_, std::chrono::steady_clock::now() + kInterval);
      expired = take_expired();
      if (may_begin()) ready_.notify_one();  // One that runs has become heavy.
    }
    for (const QueryJobPtr& job : expired) {
      if (job->cancellation.cancelled())
        job->dropped();
      else
        job->refused(QueryJob::Refusal::kWaitedTooLong);
    }
  }
}

void QueryPool::stop() {
  std::vector<QueryJobPtr> waiting;
  {
    const base::MutexLock lock(mutex_);
    if (std::exchange(stopping_, true)) return;
    waiting_.erase_if([&waiting](const QueryJobPtr& job) {
      waiting.push_back(job);
      return true;
    });
    for (const QueryJobPtr& job : running_) job->cancellation.cancel();
    for (const QueryJobPtr& job : on_trial_) job->cancellation.cancel();
    ready_.notify_all();
    queued_.notify_all();
  }
  for (const QueryJobPtr& job : waiting) job->refused(QueryJob::Refusal::kStopping);
  watch_.join();
  const base::MutexLock lock(mutex_);
  while (workers_ > 0) ended_.wait(mutex_);
}

}  // namespace lynxdb::queries
