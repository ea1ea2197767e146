#include "query/scan/jobs_ahead.h"

#include <algorithm>

namespace lynxdb::scan {

OrderedJobs::OrderedJobs(RemoteSegments* remote, FetchAccount& account,
                         std::function<bool()> must_stop, std::size_t count, Job job)
    : account_(account), count_(count), job_(std::move(job)), states_(count, State::kWaiting) {
  if (remote != nullptr) fetches_.emplace(remote->pool(), std::move(must_stop));
}

void OrderedJobs::start() {
  if (!fetches_) return;
  is_parallel_ = true;
  const std::size_t end = taken_ + std::min(window_, count_ - taken_);
  for (queued_ = std::max(queued_, taken_); queued_ < end; ++queued_)
    fetches_->add([this, number = queued_] { return run_ahead(number); });
}

bool OrderedJobs::claim(std::size_t number) {
  const base::MutexLock lock(mutex_);
  if (states_[number] != State::kWaiting) return false;
  states_[number] = State::kRunning;
  return true;
}

Result<> OrderedJobs::run_ahead(std::size_t number) {
  if (!claim(number)) return {};
  const FetchScope scope(account_, FetchScope::Reader::kAhead);
  Result<> result = job_(number);
  const base::MutexLock lock(mutex_);
  states_[number] = State::kDone;
  done_.notify_all();
  return result;
}

// The consumer never waits for a job that has not begun, so a busy pool cannot block it.
std::size_t OrderedJobs::finish_next() {
  LYNXDB_CHECK(taken_ < count_);
  const std::size_t number = taken_++;
  if (is_parallel_) start();
  FetchScope scope(account_);
  if (claim(number)) {
    scope.before_waiting([this] { start(); });
    (void)job_(number);  // JobsAhead keeps the result.
    return number;
  }
  const base::MutexLock lock(mutex_);
  if (states_[number] == State::kDone) return number;
  scope.set_waiting(true);
  while (states_[number] != State::kDone) done_.wait(mutex_);
  scope.set_waiting(false);
  return number;
}

}  // namespace lynxdb::scan
