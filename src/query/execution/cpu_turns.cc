#include "query/execution/cpu_turns.h"

#include <algorithm>
#include <ctime>
#include <iterator>
#include <utility>

#include "platform/base/machine_limits.h"
#include "platform/base/stop_scope.h"

namespace lynxdb::query {
namespace {

// Who waits looks so often whether a lease is over, and whether anybody waits for it.
constexpr std::chrono::milliseconds kTurnLook{10};
// So long a worker goes on with its next batches while others wait.
constexpr std::chrono::milliseconds kQuantum{4};
constexpr std::chrono::milliseconds kHeavyLease{200};
// A place rests for this many times as long as its worker had to wait for a core. With cores to
// spare nothing rests: writes are then late for another reason, such as a slow disk.
constexpr int kRestFactor = 16;
constexpr std::chrono::nanoseconds kRestMax = std::chrono::milliseconds(2000);

thread_local TurnScope* current_turn_scope = nullptr;
thread_local CpuLane::Time quantum_end{};

std::chrono::nanoseconds thread_cpu_time() {
  timespec time{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

}  // namespace

std::size_t CpuLane::resting_places() const {
  if (rest_ends_.empty() || !writes_.are_late()) return 0;
  const Time now = std::chrono::steady_clock::now();
  return std::ranges::count_if(rest_ends_, [&](Time end) { return end > now; });
}

bool CpuLane::has_room() const {
  const std::size_t open = places_ - resting_places();
  if (open == 0) return false;
  if (leases_.size() < open) return true;
  return *std::prev(leases_.end(), static_cast<std::ptrdiff_t>(open)) <=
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

void CpuLane::leave(Turn turn, std::chrono::nanoseconds rest) {
  const base::MutexLock lock(mutex_);
  leases_.erase(turn);
  const Time now = std::chrono::steady_clock::now();
  std::erase_if(rest_ends_, [&](Time end) { return end <= now; });
  // Waiting workers would not notice the end of a shorter rest.
  if (rest >= kTurnLook && rest_ends_.size() < places_) rest_ends_.push_back(now + rest);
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
  scope->began_ = std::chrono::steady_clock::now();
}

void TurnScope::leave() {
  TurnScope* const scope = current_turn_scope;
  if (scope == nullptr || scope->lane_ == nullptr) return;
  const std::chrono::nanoseconds used = thread_cpu_time() - scope->cpu_before_;
  const std::chrono::nanoseconds delayed = std::chrono::steady_clock::now() - scope->began_ - used;
  scope->share_->add(used);
  std::exchange(scope->lane_, nullptr)
      ->leave(scope->turn_, std::min(kRestFactor * delayed, kRestMax));
}

}  // namespace lynxdb::query
