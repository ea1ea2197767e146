// The simulated operating system. Threads are fibers on the one real thread, and a seed decides the
// order in which they run. Time jumps ahead whenever all of them wait.
#pragma once

#include <ucontext.h>

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "platform/base/random.h"
#include "platform/base/runtime.h"
#include "platform/base/shared_threads.h"

namespace lynxdb::simulation {

// True time since the start of a run, or a duration.
using Time = std::chrono::nanoseconds;
inline constexpr Time kNever = Time::max();
// 2030-01-01 at noon, UTC.
inline constexpr std::int64_t kStartWallNs = std::int64_t{1'893'499'200} * 1'000'000'000;

inline Time random_time(base::Random& random, Time low, Time high) {
  return low + Time(random.below(static_cast<std::uint64_t>((high - low).count()) + 1));
}

// The clocks of one machine.
struct MachineClock {
  double drift = 0;  // Of both clocks: 0.001 gains a millisecond each second.
  Time booted_at{-std::chrono::minutes(1)};
  Time wall_error{0};  // Apart from the drift.
  bool wall_drifts = true;

  base::SteadyTime steady(Time now) const;
  std::int64_t wall_ns(Time now) const;
};

class Scheduler final : public base::Runtime {
 public:
  struct Fiber;
  struct Process {
    const MachineClock& clock;
    bool is_preemptible = false;
    bool is_paused = false;
    bool is_dead = false;
    std::function<void()> on_death{};  // Must not block.
    std::vector<Fiber*> held{};        // Ready to run, once the pause ends.
    // Never freed, like the rest of a process's memory.
    base::SharedThreads* threads = nullptr;
  };

  struct Options {
    std::uint64_t preemption_period = 0;  // One lock in so many lets other threads run. 0: none.
    std::uint64_t stall_period = 0;       // One in so many deschedules its thread for a while.
    Time stall_max{0};
  };

  // Becomes base::simulated_runtime until it is destroyed.
  explicit Scheduler(std::uint64_t seed);
  ~Scheduler() override;
  Scheduler(const Scheduler&) = delete;
  Scheduler& operator=(const Scheduler&) = delete;

  // Runs until `body` returns, in a process whose clock is right. False: all threads wait for ever.
  bool run(std::function<void()> body);
  void set_options(const Options& options) { options_ = options; }

  // Lives as long as the scheduler. `clock` must too.
  Process& add_process(const MachineClock& clock);
  ThreadId spawn_in(Process& process, std::function<void()> body);
  // Its threads are abandoned without unwinding, so its memory is never freed.
  void kill(Process& process);
  void set_paused(Process& process, bool is_paused);
  // Exempts the calling thread, which observes the product and must not fall behind it.
  void never_preempt();

  Time time() const { return now_; }
  // `action` runs outside any thread, so it must neither block nor lock a base::Mutex.
  void at(Time when, std::function<void()> action);
  // These two take true time.
  bool wait_until(const void* key, Time deadline);
  void sleep(Time duration) { wait_until(nullptr, now_ + duration); }
  // The true time at which the calling thread's clock reaches `deadline`.
  Time true_time(base::SteadyTime deadline) const;
  // Covers every switch between threads so far.
  std::uint64_t history_hash() const { return hash_; }

  base::SteadyTime now() override;
  std::int64_t wall_ns() override;
  std::uint64_t random() override { return product_random_.next(); }
  std::string boot_id() override;
  std::size_t cores() override { return 2; }
  ThreadId spawn(std::function<void()> body) override;
  void join(ThreadId thread) override;
  bool wait(const void* key, base::SteadyTime deadline) override;
  void wake_one(const void* key) override;
  void wake_all(const void* key) override;
  void yield() override;
  void exit(int status) override;

 private:
  struct Timer {
    Fiber* fiber = nullptr;
    std::function<void()> action{};
  };
  using Timers = std::multimap<Time, Timer>;  // Equal times keep their order.

  static void enter_fiber();
  Process& current_process() const;
  const MachineClock& read_clock();
  void fire_timers();
  void resume(Fiber& fiber);
  void suspend(bool is_final);
  void make_ready(Fiber& fiber);
  void stop_waiting(Fiber& fiber);
  void remove(Fiber& fiber);

  base::Random random_;
  base::Random product_random_;
  Options options_;
  Time now_{0};
  std::uint64_t hash_ = 0;
  std::uint64_t clock_reads_ = 0;  // Since a thread last waited.

  const MachineClock true_clock_;
  std::deque<Process> processes_;
  std::map<ThreadId, std::unique_ptr<Fiber>> fibers_;
  ThreadId next_id_ = 1;
  std::vector<Fiber*> ready_;
  std::unordered_map<const void*, std::vector<Fiber*>> waiting_;
  Timers timers_;

  Fiber* current_ = nullptr;
  ucontext_t loop_context_{};
  const void* loop_stack_ = nullptr;  // For AddressSanitizer.
  std::size_t loop_stack_bytes_ = 0;
  std::vector<char*> free_stacks_;
};

}  // namespace lynxdb::simulation
