#include "platform/base/thread_pool.h"

#include <algorithm>
#include <utility>

#include "platform/base/check.h"
#include "platform/base/shared_threads.h"

namespace lynxdb::base {

ThreadPool::ThreadPool(std::size_t threads, std::size_t queue_max)
    : threads_max_(std::max<std::size_t>(threads, 1)), queue_max_(queue_max) {}

void ThreadPool::stop() {
  const MutexLock lock(mutex_);
  stopping_ = true;
  while (threads_ > 0) idle_.wait(mutex_);
}

void ThreadPool::submit(std::function<void()> task) {
  {
    const MutexLock lock(mutex_);
    LYNXDB_CHECK(!stopping_);
    while (queue_.size() >= queue_max_) room_.wait(mutex_);
    if (!enqueue(std::move(task))) return;
  }
  SharedThreads::of_process().run([this] { work(); });
}

bool ThreadPool::try_submit(std::function<void()> task) {
  {
    const MutexLock lock(mutex_);
    if (stopping_ || queue_.size() >= queue_max_) return false;
    if (!enqueue(std::move(task))) return true;
  }
  SharedThreads::of_process().run([this] { work(); });
  return true;
}

bool ThreadPool::enqueue(std::function<void()> task) {
  queue_.push_back(std::move(task));
  if (threads_ == threads_max_) return false;
  ++threads_;
  return true;
}

std::size_t ThreadPool::waiting() {
  const MutexLock lock(mutex_);
  return queue_.size();
}

void ThreadPool::work() {
  for (;;) {
    std::function<void()> task;
    {
      const MutexLock lock(mutex_);
      if (queue_.empty()) {
        if (--threads_ == 0) idle_.notify_all();
        return;
      }
      task = std::move(queue_.front());
      queue_.pop_front();
    }
    room_.notify_one();
    task();
  }
}

}  // namespace lynxdb::base
