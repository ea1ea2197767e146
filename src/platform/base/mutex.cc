#include "platform/base/mutex.h"

#include <pthread.h>

#include <algorithm>

#include "platform/base/runtime.h"

namespace lynxdb::base {

void Mutex::lock() {
  if (simulated_runtime == nullptr) [[likely]]
    return mutex_.lock();
  simulated_runtime->yield();
  acquire_simulated();
}

void Mutex::unlock() {
  if (simulated_runtime == nullptr) [[likely]]
    return mutex_.unlock();
  release_simulated();
}

void Mutex::acquire_simulated() {
  while (is_held_) {
    ++waiters_;
    simulated_runtime->wait(this, SteadyTime::max());
    --waiters_;
  }
  is_held_ = true;
}

void Mutex::release_simulated() {
  is_held_ = false;
  if (waiters_ > 0) simulated_runtime->wake_all(this);
}

void CondVar::wait(Mutex& mutex) {
  if (simulated_runtime != nullptr) return (void)wait_until(mutex, SteadyTime::max());
  std::unique_lock<std::mutex> lock(mutex.mutex_, std::adopt_lock);
  condition_.wait(lock);
  lock.release();
}

bool CondVar::wait_until(Mutex& mutex, SteadyTime deadline) {
  if (simulated_runtime != nullptr) {
    mutex.release_simulated();
    const bool woken = simulated_runtime->wait(this, deadline);
    mutex.acquire_simulated();
    return woken;
  }
  // A libstdc++ that was built for an old glibc would wait by the wall clock, which can jump.
  const std::int64_t ns = std::max<std::int64_t>(deadline.time_since_epoch().count(), 0);
  const timespec at{.tv_sec = ns / 1'000'000'000, .tv_nsec = ns % 1'000'000'000};
  return ::pthread_cond_clockwait(condition_.native_handle(), mutex.mutex_.native_handle(),
                                  CLOCK_MONOTONIC, &at) == 0;
}

void CondVar::notify_one() {
  if (simulated_runtime == nullptr) return condition_.notify_one();
  simulated_runtime->wake_one(this);
}

void CondVar::notify_all() {
  if (simulated_runtime == nullptr) return condition_.notify_all();
  simulated_runtime->wake_all(this);
}

}  // namespace lynxdb::base
