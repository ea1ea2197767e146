#include "platform/base/fair_pool.h"

#include <algorithm>
#include <utility>

namespace lynxdb::base {

FairPool::FairPool(std::size_t threads, std::size_t queue_max)
    : running_(std::max<std::size_t>(threads, 1)), waiting_(queue_max) {}

bool FairPool::try_submit(std::string_view tenant, std::function<void()> task) {
  const MutexLock lock(mutex_);
  if (stopping_ || !waiting_.admits(tenant)) return false;
  waiting_.take(tenant);
  queue_.push(tenant, std::move(task));
  wake_or_add_thread();
  return true;
}

void FairPool::stop() {
  std::vector<Thread> ending;  // Joined without the lock.
  const MutexLock lock(mutex_);
  stopping_ = true;
  ending.swap(threads_);
  ready_.notify_all();
}

const std::string* FairPool::next_tenant() const {
  return queue_.next(running_,
                     [running = &running_](std::string_view one) { return running->admits(one); });
}

// One thread at a time: whoever starts a task calls this again.
void FairPool::wake_or_add_thread() {
  if (next_tenant() == nullptr) return;
  if (!stopping_ && threads_.size() <= running_.total()) threads_.emplace_back([this] { work(); });
  ready_.notify_one();
}

void FairPool::work() {
  for (;;) {
    std::string tenant;
    std::function<void()> task;
    {
      const MutexLock lock(mutex_);
      while (next_tenant() == nullptr && !stopping_) ready_.wait(mutex_);
      // Tasks that still wait are left to the threads that are running.
      const std::string* const next = next_tenant();
      if (next == nullptr) return;
      tenant = *next;
      task = queue_.pop(tenant);
      waiting_.give_back(tenant);
      running_.take(tenant);
      wake_or_add_thread();
    }
    std::exchange(task, nullptr)();
    const MutexLock lock(mutex_);
    running_.give_back(tenant);
  }
}

}  // namespace lynxdb::base
