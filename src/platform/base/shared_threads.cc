#include "platform/base/shared_threads.h"

#include <algorithm>
#include <deque>
#include <map>
#include <system_error>
#include <thread>
#include <vector>

#include "platform/base/check.h"
#include "platform/base/mutex.h"
#include "platform/base/signal_stack.h"
#include "platform/base/thread.h"
#include "platform/base/thread_shortage.h"

namespace lynxdb::base {

// One thread wakes for the next timer and runs all that are due. A second one wakes a moment later,
// and takes over if the first is held up. The others sleep until they are called or expire.
struct SharedThreads::State : std::enable_shared_from_this<State> {
  static constexpr std::chrono::milliseconds kTakeOver{5};
  static constexpr std::size_t kSpareThreads = 2;

  struct Timer {
    SteadyTime earliest;
    Task task;
  };
  struct Sleeper {
    SteadyTime until;
    bool watches_timers = false;
    bool is_called = false;
    CondVar called;
  };
  // Notifies a sleeper after the mutex is released, or it would wake only to wait for the mutex.
  struct Call {
    std::shared_ptr<Sleeper> sleeper;
    ~Call() {
      if (sleeper != nullptr) sleeper->called.notify_one();
    }
  };

  explicit State(std::chrono::milliseconds idle) : idle_max(idle) {}

  void add_thread() REQUIRES(mutex) {
    ++threads;
    ++searching;
    auto body = [self = shared_from_this()] { self->work(); };
    if (simulated_runtime != nullptr) {
      simulated_runtime->spawn(std::move(body));
      return;
    }
    try {
      std::thread([body = std::move(body)] {
        const SignalStack signal_stack;
        body();
      }).detach();
    } catch (const std::system_error&) {
      // At the system's limit, tasks wait for a thread that exists. The next task tries again.
      --searching;
      --threads;
      LYNXDB_CHECK(threads > 0);
      note_thread_shortage();
    }
  }

  std::size_t sleepers_waking_by(SteadyTime time) const REQUIRES(mutex) {
    return std::ranges::count_if(sleepers, [time](const auto& one) { return one->until <= time; });
  }

  bool needs_attention() const REQUIRES(mutex) {
    if (tasks.size() > searching) return true;
    return searching == 0 && !timers.empty() &&
           sleepers_waking_by(timers.begin()->first.first + kTakeOver) == 0;
  }

  // There is always a spare thread, which starts the next one. So only the first thread inherits a
  // caller's priority and signal mask.
  void delegate(Call& call) REQUIRES(mutex) {
    if (sleepers.empty() && searching == 0) return add_thread();
    if (sleepers.empty() || !needs_attention()) return;
    // The most recent sleeper has the warmest cache, and choosing it lets the others expire.
    auto chosen = std::find_if(sleepers.rbegin(), sleepers.rend(),
                               [](const auto& one) { return !one->watches_timers; });
    if (chosen == sleepers.rend()) chosen = sleepers.rbegin();
    call.sleeper = *chosen;
    call.sleeper->is_called = true;
    std::erase(sleepers, call.sleeper);
    ++searching;
  }

  // Timers come first, so that a flood of tasks cannot delay a heartbeat.
  Task take_due(SteadyTime now) REQUIRES(mutex) {
    if (!timers.empty() && timers.begin()->second.earliest <= now)
      return std::move(timers.extract(timers.begin()).mapped().task);
    if (tasks.empty()) return nullptr;
    Task task = std::move(tasks.front());
    tasks.pop_front();
    return task;
  }

  // False if the thread is no longer needed.
  bool plan_sleep(Sleeper& self, SteadyTime now, SteadyTime expiry) const REQUIRES(mutex) {
    self.watches_timers = true;
    if (!timers.empty()) {
      self.until = timers.begin()->first.first;
      if (sleepers_waking_by(self.until) == 0) return true;
      self.until += kTakeOver;
      if (sleepers_waking_by(self.until) == 1) return true;
    }
    self.watches_timers = false;
    self.until = now < expiry ? expiry : now + std::chrono::hours(1);
    return now < expiry || sleepers.size() < kSpareThreads;
  }

  // Null ends the thread.
  Task await_task(const std::shared_ptr<Sleeper>& self, bool is_new) EXCLUDES(mutex) {
    Call call;
    const MutexLock lock(mutex);
    if (is_new) --searching;
    SteadyTime now = steady_now();
    for (const SteadyTime expiry = now + idle_max;; now = steady_now()) {
      if (Task task = take_due(now)) {
        delegate(call);
        return task;
      }
      if (!plan_sleep(*self, now, expiry)) break;
      sleepers.push_back(self);
      self->called.wait_until(mutex, self->until);
      if (std::exchange(self->is_called, false))
        --searching;
      else
        std::erase(sleepers, self);
    }
    --threads;
    return nullptr;
  }

  void work() EXCLUDES(mutex) {
    const auto self = std::make_shared<Sleeper>();
    for (bool is_new = true; const Task task = await_task(self, is_new); is_new = false) task();
  }

  const std::chrono::milliseconds idle_max;
  Mutex mutex;
  std::deque<Task> tasks GUARDED_BY(mutex);
  std::map<TimerId, Timer> timers GUARDED_BY(mutex);  // By the latest time at which they run.
  std::uint64_t timers_added GUARDED_BY(mutex) = 0;
  std::vector<std::shared_ptr<Sleeper>> sleepers GUARDED_BY(mutex);
  std::size_t searching GUARDED_BY(mutex) = 0;  // Started or called, and about to look for work.
  std::size_t threads GUARDED_BY(mutex) = 0;
};

SharedThreads& SharedThreads::of_process() {
  if (simulated_runtime != nullptr) return of_simulated_process();
  static auto* const instance = new SharedThreads;  // Tasks may still run during exit().
  return *instance;
}

SharedThreads::SharedThreads(std::chrono::milliseconds idle_max)
    : state_(std::make_shared<State>(idle_max)) {}

void SharedThreads::run(Task task) {
  State::Call call;
  const MutexLock lock(state_->mutex);
  state_->tasks.push_back(std::move(task));
  state_->delegate(call);
}

SharedThreads::TimerId SharedThreads::run_after(std::chrono::nanoseconds delay, Task task) {
  constexpr std::chrono::nanoseconds kSlackMax = std::chrono::milliseconds(50);
  delay = std::max(delay, std::chrono::nanoseconds(0));
  const SteadyTime earliest = steady_now() + delay;
  State::Call call;
  const MutexLock lock(state_->mutex);
  const TimerId id{earliest + std::min(delay / 16, kSlackMax), ++state_->timers_added};
  state_->timers.emplace(id, State::Timer{earliest, std::move(task)});
  state_->delegate(call);
  return id;
}

bool SharedThreads::cancel(const TimerId& timer) {
  std::map<TimerId, State::Timer>::node_type removed;  // Its task is destroyed without the lock.
  const MutexLock lock(state_->mutex);
  removed = state_->timers.extract(timer);
  return !removed.empty();
}

void SharedThreads::run_all(std::size_t count, const std::function<void(std::size_t)>& task) {
  if (count == 0) return;
  const std::vector<Future<bool>> others(count - 1);
  for (std::size_t i = 1; i < count; ++i) {
    run([&task, i, done = others[i - 1]] {
      task(i);
      done.set_value(true);
    });
  }
  task(0);
  for (const Future<bool>& done : others) done.get();
}

std::size_t SharedThreads::thread_count() const {
  const MutexLock lock(state_->mutex);
  return state_->threads;
}

}  // namespace lynxdb::base
