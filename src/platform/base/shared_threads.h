// The threads on which a process runs its pools and timers. There are as many as tasks run at once,
// so a task may block without delaying others. Threads that stay idle end.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include "platform/base/runtime.h"

namespace lynxdb::base {

// Thread-safe. It has no limit of its own: ThreadPool and the other callers limit their tasks.
// Tasks must not throw, or change their thread's priority or signal mask.
class SharedThreads {
 public:
  using Task = std::function<void()>;
  using TimerId = std::pair<SteadyTime, std::uint64_t>;

  static SharedThreads& of_process();
  // Set by a simulator, which has an instance for each of its processes.
  static inline SharedThreads& (*of_simulated_process)() = nullptr;

  // Two threads outlive the object, asleep, so create only one for each process or test.
  explicit SharedThreads(std::chrono::milliseconds idle_max = std::chrono::seconds(10));

  void run(Task task);
  // Runs `task` after `delay`. So that timers can share a wake-up, it may be late by a sixteenth of
  // the delay, at most 50 ms, and by another 5 ms if the timer before it blocks.
  TimerId run_after(std::chrono::nanoseconds delay, Task task);
  // False if the task has already started.
  bool cancel(const TimerId& timer);
  // Runs `task` for 0 to count - 1 at the same time, and waits for them.
  void run_all(std::size_t count, const std::function<void(std::size_t)>& task);

  std::size_t thread_count() const;

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace lynxdb::base
