// std::mutex with the annotations that clang's thread safety analysis needs; libstdc++ has none.
// Under a simulated Runtime (runtime.h) these block through it.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>

#if defined(__clang__)
#define LYNXDB_LOCK_ATTRIBUTE(...) __attribute__((__VA_ARGS__))
#else
#define LYNXDB_LOCK_ATTRIBUTE(...)
#endif
#define LYNXDB_CAPABILITY(x) LYNXDB_LOCK_ATTRIBUTE(capability(x))
#define LYNXDB_SCOPED_CAPABILITY LYNXDB_LOCK_ATTRIBUTE(scoped_lockable)
#define GUARDED_BY(x) LYNXDB_LOCK_ATTRIBUTE(guarded_by(x))
#define REQUIRES(...) LYNXDB_LOCK_ATTRIBUTE(requires_capability(__VA_ARGS__))
#define EXCLUDES(...) LYNXDB_LOCK_ATTRIBUTE(locks_excluded(__VA_ARGS__))
#define ACQUIRE(...) LYNXDB_LOCK_ATTRIBUTE(acquire_capability(__VA_ARGS__))
#define RELEASE(...) LYNXDB_LOCK_ATTRIBUTE(release_capability(__VA_ARGS__))

namespace lynxdb::base {

class LYNXDB_CAPABILITY("mutex") Mutex {
 public:
  void lock() ACQUIRE() LYNXDB_LOCK_ATTRIBUTE(no_thread_safety_analysis);
  void unlock() RELEASE() LYNXDB_LOCK_ATTRIBUTE(no_thread_safety_analysis);

 private:
  friend class CondVar;
  void acquire_simulated();
  void release_simulated();

  std::mutex mutex_;
  // Used instead in a simulation.
  bool is_held_ = false;
  std::uint32_t waiters_ = 0;
};

class LYNXDB_SCOPED_CAPABILITY MutexLock {
 public:
  explicit MutexLock(Mutex& mutex) ACQUIRE(mutex) : mutex_(mutex) { mutex_.lock(); }
  ~MutexLock() RELEASE() { mutex_.unlock(); }
  MutexLock(const MutexLock&) = delete;
  MutexLock& operator=(const MutexLock&) = delete;

 private:
  Mutex& mutex_;
};

// Waits with the mutex held; loop on the condition as with std::condition_variable.
class CondVar {
 public:
  void wait(Mutex& mutex) REQUIRES(mutex);
  // False when `deadline` passed first.
  bool wait_until(Mutex& mutex, std::chrono::steady_clock::time_point deadline) REQUIRES(mutex);
  void notify_one();
  void notify_all();

 private:
  std::condition_variable condition_;
};

}  // namespace lynxdb::base
