#include "execution/cpu_turns.h"

#include <algorithm>
#include <ctime>
#include <iterator>
#include <utility>

#include "base/machine_limits.h"
#include "base/stop_scope.h"

namespace lynxdb::query {
namespace {

// Who waits looks so often whether a lease is over, and whether anybody waits for it.
constexpr std::chrono::milliseconds kTurnLook{10};
// So long a worker goes on with its next batches while others wait.
constexpr std::chrono::milliseconds kQuantum{4};
constexpr std::chrono::milliseconds kHeavyLease{200};

thread_local TurnScope* current_turn_scope = nullptr;
thread_local CpuLane::Time quantum_end{};

std::chrono::nanoseconds thread_cpu_time() {
  timespec time{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

}  // namespace

bool CpuLane::has_room() const {
  if (leases_.size() < places_) return true;
  return *std::prev(leases_.end(), static_cast<std::ptrdiff_t>(places_)) <=
         std::chrono::steady_clock::now();
}

void CpuLane::wake_first() {
  if (!waiting_.empty() && has_room()) waiting_.front()->notify_one();
}

std::optional<CpuLane::Turn> CpuLane::take(bool may_pass) {
  const base::MutexLock lock(mutex_);
  bool is_mine = (may_pass || waiting_.empty()) && has_room();
  if (is_mine) return leases_.insert(leases_.end(), std::chrono::steady_clock::now() + lease_);
  base::CondVar called;
  waiting_.push_back(&called);
  while (!is_mine && !base::must_stop()) {
    called.wait_until(mutex_, std::chrono::steady_clock::now() + kTurnLook);
    is_mine = waiting_.front() == &called && has_room();
  }
  std::erase(waiting_, &called);
  std::optional<Turn> turn;
  if (is_mine) turn = leases_.insert(leases_.end(), std::chrono::steady_clock::now() + lease_);
  wake_first();
  return turn;
}

void CpuLane::leave(Turn turn) {
  const base::MutexLock lock(mutex_);
  leases_.erase(turn);
  wake_first();
}

std::size_t CpuLane::waiting() const {
  const base::MutexLock lock(mutex_);
  return waiting_.size();
}

CpuLanes& CpuLanes::of_process() {
  const std::size_t cores = base::usable_cores();
  static CpuLanes lanes{{cores, CpuShare::kLightMax}, {cores, kHeavyLease}};
  return lanes;
}

void CpuShare::set_on_trial(bool is_on_trial) {
  const base::MutexLock lock(mutex_);
  is_on_trial_ = is_on_trial;
  admitted_.notify_all();
}

CpuLane* CpuShare::lane() {
  if (!is_heavy()) return &lanes_.light;
  const base::MutexLock lock(mutex_);
  while (is_on_trial_) {
    if (base::must_stop()) return nullptr;
    admitted_.wait_until(mutex_, std::chrono::steady_clock::now() + kTurnLook);
  }
  return &lanes_.heavy;
}

TurnScope::TurnScope(CpuShare* share) : share_(share), outer_(current_turn_scope) {
  leave();
  current_turn_scope = this;
}

TurnScope::~TurnScope() {
  leave();
  current_turn_scope = outer_;
}

void TurnScope::take() {
  TurnScope* const scope = current_turn_scope;
  if (scope == nullptr || scope->share_ == nullptr) return;
  leave();
  CpuLane* const lane = scope->share_->lane();
  if (lane == nullptr) return;
  const std::optional<CpuLane::Turn> turn =
      lane->take(std::chrono::steady_clock::now() < quantum_end);
  if (!turn) return;
  if (const auto now = std::chrono::steady_clock::now(); now >= quantum_end)
    quantum_end = now + kQuantum;
  scope->lane_ = lane;
  scope->turn_ = *turn;
  scope->cpu_before_ = thread_cpu_time();
}

void TurnScope::leave() {
  TurnScope* const scope = current_turn_scope;
  if (scope == nullptr || scope->lane_ == nullptr) return;
  scope->share_->add(thread_cpu_time() - scope->cpu_before_);
  std::exchange(scope->lane_, nullptr)->leave(scope->turn_);
}

}  // namespace lynxdb::query
