#include "query/scan/fetch_pool.h"

#include <utility>

#include "platform/base/shared_threads.h"
#include "platform/base/stop_scope.h"

namespace lynxdb::scan {

FetchPool::~FetchPool() {
  const base::MutexLock lock(mutex_);
  while (workers_ > 0) idle_.wait(mutex_);
}

// One is enough: who takes a job calls the next.
void FetchPool::call_worker() {
  if (is_worker_coming_ || workers_ == threads_max_) return;
  is_worker_coming_ = true;
  ++workers_;
  base::SharedThreads::of_process().run([this] { work(); });
}

void FetchPool::work() {
  Fetches* fetches = nullptr;
  while (true) {
    Fetches::Job job;
    {
      const base::MutexLock lock(mutex_);
      if (fetches == nullptr)
        is_worker_coming_ = false;
      else if (--fetches->running_ == 0)
        fetches->done_.notify_all();
      if (turns_.empty()) {
        if (--workers_ == 0) idle_.notify_all();
        return;
      }
      fetches = turns_.front();
      turns_.pop_front();
      job = std::move(fetches->jobs_.front());
      fetches->jobs_.pop_front();
      ++fetches->running_;
      if (!fetches->jobs_.empty()) turns_.push_back(fetches);
      if (!turns_.empty()) call_worker();
    }
    fetches->run(job);
  }
}

Fetches::~Fetches() {
  has_ended_ = true;
  const base::MutexLock lock(pool_.mutex_);
  std::erase(pool_.turns_, this);
  jobs_.clear();
  while (running_ > 0) done_.wait(pool_.mutex_);
}

void Fetches::add(Job job) {
  const base::MutexLock lock(pool_.mutex_);
  if (jobs_.empty()) pool_.turns_.push_back(this);
  jobs_.push_back(std::move(job));
  pool_.call_worker();
}

void Fetches::run(const Job& job) {
  const auto asks = [this] { return must_stop(); };
  const base::StopScope scope(asks);
  if (!has_failed_ && !asks() && !job()) has_failed_ = true;
}

}  // namespace lynxdb::scan
