#include "platform/base/periodic_thread.h"

namespace lynxdb::base {

void PeriodicThread::start(std::function<std::chrono::milliseconds()> step) {
  const MutexLock lock(mutex_);
  step_ = std::move(step);
  is_active_ = true;
  SharedThreads::of_process().run([this] { run_step(); });
}

void PeriodicThread::stop() {
  std::function<std::chrono::milliseconds()> step;  // Its captures are destroyed without the lock.
  const MutexLock lock(mutex_);
  stopping_ = true;
  if (is_active_ && timer_ && SharedThreads::of_process().cancel(*timer_)) is_active_ = false;
  while (is_active_) ended_.wait(mutex_);
  step.swap(step_);
}

void PeriodicThread::run_step() {
  const std::chrono::milliseconds pause = step_();
  const MutexLock lock(mutex_);
  if (stopping_) {
    is_active_ = false;
    ended_.notify_all();
  } else {
    timer_ = SharedThreads::of_process().run_after(pause, [this] { run_step(); });
  }
}

}  // namespace lynxdb::base
