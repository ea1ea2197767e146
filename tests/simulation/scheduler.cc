#include "tests/simulation/scheduler.h"

#include <sys/mman.h>

#include <algorithm>
#include <optional>

#include "platform/base/check.h"
#include "query/execution/query_scopes.h"

#if __has_feature(address_sanitizer)
#include <sanitizer/asan_interface.h>
#endif

namespace lynxdb::simulation {
namespace {

constexpr std::size_t kStackBytes = std::size_t{512} << 10U;
constexpr std::size_t kGuardBytes = std::size_t{64} << 10U;
// Work takes time, so that a thread that polls the clock gets somewhere.
constexpr Time kSwitchCost{2000};
constexpr Time kClockReadCost{50};

Time scaled(Time duration, double factor) {
  return Time(static_cast<std::int64_t>(static_cast<double>(duration.count()) * factor));
}

char* map_stack() {
  void* memory = ::mmap(nullptr, kGuardBytes + kStackBytes, PROT_READ | PROT_WRITE,
                        MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_STACK, -1, 0);
  LYNXDB_CHECK(memory != MAP_FAILED && ::mprotect(memory, kGuardBytes, PROT_NONE) == 0);
  return static_cast<char*>(memory) + kGuardBytes;
}

#if __has_feature(address_sanitizer)
void begin_switch(void** state, const void* stack, std::size_t bytes) {
  __sanitizer_start_switch_fiber(state, stack, bytes);
}
void end_switch(void* state, const void** stack, std::size_t* bytes) {
  __sanitizer_finish_switch_fiber(state, stack, bytes);
}
void forget_frames(char* stack) { __asan_unpoison_memory_region(stack, kStackBytes); }
#else
void begin_switch(void** /*state*/, const void* /*stack*/, std::size_t /*bytes*/) {}
void end_switch(void* /*state*/, const void** /*stack*/, std::size_t* /*bytes*/) {}
void forget_frames(char* /*stack*/) {}
#endif

}  // namespace

base::SteadyTime MachineClock::steady(Time now) const {
  return base::SteadyTime(now - booted_at + scaled(now - booted_at, drift));
}

std::int64_t MachineClock::wall_ns(Time now) const {
  return kStartWallNs + (now + wall_error + scaled(now, wall_drifts ? drift : 0)).count();
}

struct Scheduler::Fiber {
  ThreadId id;
  Process& process;
  std::function<void()> body;
  bool is_preemptible;
  char* stack = nullptr;  // Taken when it first runs.
  ucontext_t context{};
  base::ThreadScopes scopes{};
  query::QueryScopes query_scopes{};
  const void* key = nullptr;
  std::optional<Timers::iterator> timer{};
  bool timed_out = false;
  bool has_ended = false;
};

Scheduler::Scheduler(std::uint64_t seed) : random_(seed), product_random_(random_.next()) {
  LYNXDB_CHECK(base::simulated_runtime == nullptr);
  base::simulated_runtime = this;
  base::SharedThreads::of_simulated_process = []() -> base::SharedThreads& {
    Process& process = static_cast<Scheduler*>(base::simulated_runtime)->current_process();
    if (process.threads == nullptr) process.threads = new base::SharedThreads;
    return *process.threads;
  };
}

Scheduler::~Scheduler() {
  while (!fibers_.empty()) remove(*fibers_.begin()->second);
  for (char* stack : free_stacks_) ::munmap(stack - kGuardBytes, kGuardBytes + kStackBytes);
  base::simulated_runtime = nullptr;
}

bool Scheduler::run(std::function<void()> body) {
  Process& process = add_process(true_clock_);
  process.is_preemptible = false;
  const ThreadId first = spawn_in(process, std::move(body));
  while (true) {
    fire_timers();
    if (ready_.empty()) {
      if (timers_.empty()) return false;
      now_ = timers_.begin()->first;
      continue;
    }
    std::swap(ready_[random_.below(ready_.size())], ready_.back());
    Fiber& fiber = *ready_.back();
    ready_.pop_back();
    if (fiber.process.is_paused) {
      fiber.process.held.push_back(&fiber);
      continue;
    }
    resume(fiber);
    if (!fiber.has_ended) continue;
    const bool is_first = fiber.id == first;
    remove(fiber);
    if (is_first) return true;
  }
}

void Scheduler::fire_timers() {
  while (!timers_.empty() && timers_.begin()->first <= now_) {
    if (Fiber* fiber = timers_.begin()->second.fiber) {
      fiber->timed_out = true;
      make_ready(*fiber);
    } else {
      timers_.extract(timers_.begin()).mapped().action();
    }
  }
}

void Scheduler::enter_fiber() {
  auto& self = static_cast<Scheduler&>(*base::simulated_runtime);
  end_switch(nullptr, &self.loop_stack_, &self.loop_stack_bytes_);
  // A local, so that its captures are destroyed here, and not at all if the process is killed.
  std::exchange(self.current_->body, nullptr)();
  self.suspend(true);
}

void Scheduler::resume(Fiber& fiber) {
  if (fiber.stack == nullptr) {
    if (free_stacks_.empty()) free_stacks_.push_back(map_stack());
    fiber.stack = free_stacks_.back();
    free_stacks_.pop_back();
    LYNXDB_CHECK(::getcontext(&fiber.context) == 0);
    fiber.context.uc_stack = {.ss_sp = fiber.stack, .ss_flags = 0, .ss_size = kStackBytes};
    ::makecontext(&fiber.context, enter_fiber, 0);
  }
  now_ += kSwitchCost;
  hash_ = base::Random(hash_ ^ fiber.id ^ (static_cast<std::uint64_t>(now_.count()) << 16U)).next();
  current_ = &fiber;
  base::thread_scopes = fiber.scopes;
  query::query_scopes = fiber.query_scopes;
  void* sanitizer_state = nullptr;
  begin_switch(&sanitizer_state, fiber.stack, kStackBytes);
  LYNXDB_CHECK(::swapcontext(&loop_context_, &fiber.context) == 0);
  end_switch(sanitizer_state, nullptr, nullptr);
  fiber.scopes = std::exchange(base::thread_scopes, {});
  fiber.query_scopes = std::exchange(query::query_scopes, {});
  current_ = nullptr;
}

void Scheduler::suspend(bool is_final) {
  current_->has_ended = is_final;
  void* sanitizer_state = nullptr;
  // Other threads may still point into the frames of a killed one, so their state is kept.
  begin_switch(is_final && !current_->process.is_dead ? nullptr : &sanitizer_state, loop_stack_,
               loop_stack_bytes_);
  LYNXDB_CHECK(::swapcontext(&current_->context, &loop_context_) == 0);
  end_switch(sanitizer_state, nullptr, nullptr);
}

void Scheduler::stop_waiting(Fiber& fiber) {
  if (fiber.timer) timers_.erase(*std::exchange(fiber.timer, std::nullopt));
  if (fiber.key == nullptr) return;
  const auto waiters = waiting_.find(std::exchange(fiber.key, nullptr));
  std::erase(waiters->second, &fiber);
  if (waiters->second.empty()) waiting_.erase(waiters);
}

void Scheduler::make_ready(Fiber& fiber) {
  stop_waiting(fiber);
  ready_.push_back(&fiber);
}

void Scheduler::remove(Fiber& fiber) {
  stop_waiting(fiber);
  std::erase(ready_, &fiber);
  wake_all(&fiber);
  if (fiber.stack != nullptr) {
    if (!fiber.has_ended || fiber.process.is_dead) forget_frames(fiber.stack);
    free_stacks_.push_back(fiber.stack);
  }
  // The captures of a thread that never ran belong to its dead process.
  if (fiber.body) (void)new std::function<void()>(std::move(fiber.body));
  fibers_.erase(ThreadId{fiber.id});
}

Scheduler::Process& Scheduler::add_process(const MachineClock& clock) {
  return processes_.emplace_back(Process{.clock = clock, .is_preemptible = true});
}

Scheduler::ThreadId Scheduler::spawn_in(Process& process, std::function<void()> body) {
  LYNXDB_CHECK(!process.is_dead);
  const ThreadId id = next_id_++;
  auto fiber = std::make_unique<Fiber>(id, process, std::move(body), process.is_preemptible);
  ready_.push_back(fiber.get());
  fibers_.emplace(id, std::move(fiber));
  return id;
}

void Scheduler::kill(Process& process) {
  if (std::exchange(process.is_dead, true)) return;
  std::vector<Fiber*> victims;
  for (const auto& [id, fiber] : fibers_)
    if (&fiber->process == &process && fiber.get() != current_) victims.push_back(fiber.get());
  for (Fiber* victim : victims) remove(*victim);
  process.held.clear();
  if (process.on_death) process.on_death();
  if (current_ != nullptr && &current_->process == &process) suspend(true);
}

void Scheduler::set_paused(Process& process, bool is_paused) {
  process.is_paused = is_paused;
  if (is_paused) return;
  ready_.insert(ready_.end(), process.held.begin(), process.held.end());
  process.held.clear();
}

void Scheduler::never_preempt() { current_->is_preemptible = false; }

void Scheduler::at(Time when, std::function<void()> action) {
  timers_.emplace(when, Timer{.action = std::move(action)});
}

bool Scheduler::wait_until(const void* key, Time deadline) {
  Fiber& fiber = *current_;
  clock_reads_ = 0;
  fiber.timed_out = false;
  fiber.key = key;
  if (key != nullptr) waiting_[key].push_back(&fiber);
  if (deadline != kNever) fiber.timer = timers_.emplace(deadline, Timer{.fiber = &fiber});
  suspend(false);
  return !fiber.timed_out;
}

Scheduler::Process& Scheduler::current_process() const {
  LYNXDB_CHECK(current_ != nullptr);
  return current_->process;
}

Time Scheduler::true_time(base::SteadyTime deadline) const {
  constexpr Time kForever = std::chrono::years(10);
  const MachineClock& clock = current_process().clock;
  const base::SteadyTime now = clock.steady(now_);
  if (deadline <= now) return now_;
  if (deadline > now + kForever) return kNever;
  return now_ + scaled(deadline - now, 1 / (1 + clock.drift)) + kClockReadCost;
}

const MachineClock& Scheduler::read_clock() {
  constexpr std::uint64_t kSpinningAfter = 1'000'000;
  const bool is_spinning = ++clock_reads_ > kSpinningAfter;
  LYNXDB_CHECK(!is_spinning);
  now_ += kClockReadCost;
  return current_process().clock;
}

base::SteadyTime Scheduler::now() { return read_clock().steady(now_); }

std::int64_t Scheduler::wall_ns() { return read_clock().wall_ns(now_); }

std::string Scheduler::boot_id() {
  return std::to_string(current_process().clock.booted_at.count());
}

Scheduler::ThreadId Scheduler::spawn(std::function<void()> body) {
  return spawn_in(current_process(), std::move(body));
}

void Scheduler::join(ThreadId thread) {
  if (const auto fiber = fibers_.find(thread); fiber != fibers_.end())
    wait_until(fiber->second.get(), kNever);
}

bool Scheduler::wait(const void* key, base::SteadyTime deadline) {
  return wait_until(key, true_time(deadline));
}

void Scheduler::wake_one(const void* key) {
  if (const auto waiters = waiting_.find(key); waiters != waiting_.end())
    make_ready(*waiters->second[random_.below(waiters->second.size())]);
}

void Scheduler::wake_all(const void* key) {
  for (auto waiters = waiting_.find(key); waiters != waiting_.end(); waiters = waiting_.find(key))
    make_ready(*waiters->second.front());
}

void Scheduler::yield() {
  if (current_ == nullptr || !current_->is_preemptible) return;
  const std::uint64_t draw = random_.next();
  if (options_.stall_period != 0 && draw % options_.stall_period == 0) {
    sleep(random_time(random_, {}, options_.stall_max));
  } else if (options_.preemption_period != 0 && !ready_.empty() &&
             (draw >> 32U) % options_.preemption_period == 0) {
    ready_.push_back(current_);
    suspend(false);
  }
}

void Scheduler::exit(int /*status*/) { kill(current_process()); }

}  // namespace lynxdb::simulation
