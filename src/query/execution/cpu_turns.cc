#include "query/execution/cpu_turns.h"

#include <chrono>
#include <cstddef>
#include <optional>
#include <utility>

#include "platform/base/machine_limits.h"
#include "platform/base/stop_scope.h"
#include "query/execution/execution.h"
#include "query/execution/query_scopes.h"
#include "query/execution/spare_core.h"

namespace lynxdb::query {
namespace {

// So long a worker goes on with its next batches while others wait.
constexpr std::chrono::milliseconds kQuantum{4};
// A scan's turn covers up to sixteen of an operator's batches. With the same quantum, operators
// would hardly advance among many scans.
constexpr std::chrono::milliseconds kOperatorQuantum{50};
constexpr std::chrono::milliseconds kHeavyLease{200};

thread_local CpuLane::Time quantum_end{};
// Where an operator has left a slot without waking anybody. It leaves for every batch of its input,
// and would lose the slot each time to the worker that it woke.
thread_local CpuLane* quietly_left_lane = nullptr;

void hand_over_left_slot() {
  if (CpuLane* const lane = std::exchange(quietly_left_lane, nullptr)) lane->hand_over();
}

}  // namespace

CpuLanes& CpuLanes::of_process() {
  const std::size_t cores = base::usable_cores();
  static CpuLanes lanes{{cores, CpuShare::kLightMax}, {cores, kHeavyLease}};
  return lanes;
}

SpareCore& SpareCore::of_process() {
  static SpareCore spare(base::usable_cores(), kHeavyLease);
  return spare;
}

CpuShare::CpuShare() : CpuShare(CpuLanes::of_process()) {}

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
    admitted_.wait_until(mutex_, std::chrono::steady_clock::now() + CpuLane::kPoll);
  }
  static const CpuLanes* const process_lanes = &CpuLanes::of_process();
  SpareCore& spare = SpareCore::of_process();
  return spare.is_kept() && &lanes_ == process_lanes ? &spare.lane() : &lanes_.heavy;
}

TurnScope::TurnScope(CpuShare* share) : share_(share), outer_(query_scopes.turn) {
  if (outer_ != nullptr) outer_->end_turn();
  query_scopes.turn = this;
}

TurnScope::TurnScope(CpuShare* share, const Cancellation& cancellation) : TurnScope(share) {
  cancellation_ = &cancellation;
}

TurnScope::~TurnScope() {
  end_turn();
  if (outer_ == nullptr) hand_over_left_slot();
  query_scopes.turn = outer_;
}

void TurnScope::wait_for_turn() {
  if (quietly_left_lane == &share_->lanes_.light && share_->is_heavy()) hand_over_left_slot();
  CpuLane* const lane = share_->lane();
  if (lane == nullptr) return;
  if (quietly_left_lane != lane) hand_over_left_slot();
  quietly_left_lane = nullptr;
  const bool may_pass = std::chrono::steady_clock::now() < quantum_end;
  const std::optional<CpuLane::Turn> turn =
      lane->take(may_pass || (share_->goes_first_ && !share_->is_heavy()));
  if (!turn) return;
  if (!may_pass)
    quantum_end =
        std::chrono::steady_clock::now() + (cancellation_ != nullptr ? kOperatorQuantum : kQuantum);
  lane_ = lane;
  turn_ = *turn;
}

void TurnScope::end_turn() {
  CpuLane* const lane = std::exchange(lane_, nullptr);
  if (lane == nullptr) return;
  const bool is_operator = cancellation_ != nullptr;
  share_->add(lane->leave(turn_, is_operator));
  if (is_operator) quietly_left_lane = lane;
}

void TurnScope::take() {
  TurnScope* const scope = query_scopes.turn;
  if (scope == nullptr || scope->share_ == nullptr) return;
  scope->end_turn();
  if (scope->cancellation_ == nullptr) return scope->wait_for_turn();
  const auto is_cancelled = [scope] { return !scope->cancellation_->check(); };
  const base::StopScope stop(is_cancelled);
  scope->wait_for_turn();
}

void TurnScope::leave() {
  if (query_scopes.turn != nullptr) query_scopes.turn->end_turn();
  hand_over_left_slot();
}

void TurnScope::yield() {
  const TurnScope* const scope = query_scopes.turn;
  if (scope != nullptr && scope->cancellation_ != nullptr && scope->lane_ != nullptr) take();
}

}  // namespace lynxdb::query
