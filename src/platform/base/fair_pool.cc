#include "platform/base/fair_pool.h"

#include <algorithm>
#include <utility>

#include "platform/base/shared_threads.h"

namespace lynxdb::base {

FairPool::FairPool(std::size_t threads, std::size_t queue_max)
    : running_(std::max<std::size_t>(threads, 1)), waiting_(queue_max) {}

bool FairPool::try_submit(std::string_view tenant, std::function<void()> task) {
  const MutexLock lock(mutex_);
  if (stopping_ || !waiting_.admits(tenant)) return false;
  waiting_.take(tenant);
  queue_.push(tenant, std::move(task));
  add_worker_if_needed();
  return true;
}

void FairPool::stop() {
  const MutexLock lock(mutex_);
  stopping_ = true;
  while (workers_ > 0) idle_.wait(mutex_);
}

const std::string* FairPool::next_tenant() const {
  return queue_.next(running_,
                     [running = &running_](std::string_view one) { return running->admits(one); });
}

// One thread at a time: whoever starts a task calls this again.
void FairPool::add_worker_if_needed() {
  if (next_tenant() == nullptr || workers_ > running_.total()) return;
  ++workers_;
  SharedThreads::of_process().run([this] { work(); });
}

void FairPool::work() {
  for (;;) {
    std::string tenant;
    std::function<void()> task;
    {
      const MutexLock lock(mutex_);
      // Tasks that still wait are left to the threads that are running.
      const std::string* const next = next_tenant();
      if (next == nullptr) {
        if (--workers_ == 0) idle_.notify_all();
        return;
      }
      tenant = *next;
      task = queue_.pop(tenant);
      waiting_.give_back(tenant);
      running_.take(tenant);
      add_worker_if_needed();
    }
    std::exchange(task, nullptr)();
    const MutexLock lock(mutex_);
    running_.give_back(tenant);
  }
}

}  // namespace lynxdb::base
