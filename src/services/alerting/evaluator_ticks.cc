// Evaluation and replay. Queries run without the lock, and their results are applied under it.
#include <algorithm>
#include <utility>

#include "query/execution/cpu_share.h"
#include "services/alerting/evaluator.h"
#include "services/alerts/late.h"
#include "services/alerts/replay.h"
#include "services/auth/tenant.h"

namespace lynxdb::alerting {
namespace {

constexpr std::chrono::seconds kQuickRuleTime{1};      // A rule that takes longer counts as slow.
constexpr std::chrono::seconds kQuickRuleTimeout{10};  // Then it is tried again as a slow one.
constexpr std::chrono::seconds kSlowRuleTimeout{120};
constexpr std::chrono::seconds kReplayTime{120};
constexpr std::chrono::seconds kUnavailableRetryDelay{3};
constexpr std::int64_t kTicksBetweenReplays = 5;
constexpr std::int64_t kClockErrorNs = 5 * alerts::kMinuteNs;
constexpr std::size_t kUncommittedHistoryMax = 10'000;

// What other nodes must learn at once, although it leaves no history: messages, running timers and
// the expiry of an event rule's alerts.
std::vector<std::int64_t> quiet_changes(const alerts::State& state) {
  std::vector<std::int64_t> marks = {static_cast<std::int64_t>(state.notices_made),
                                     static_cast<std::int64_t>(state.alerts.size())};
  for (const alerts::Alert& alert : state.alerts)
    if (alert.absent_ns != 0) marks.push_back(alert.absent_ns);
  return marks;
}

}  // namespace

void Evaluator::schedule(const RuleSlotPtr& slot) {
  const std::int64_t now_ns = parts_.clock.wall_ns();
  const alerts::Rule& rule = *slot->rule;
  // A tick from a clock that ran ahead would silence the rule until that time comes.
  const bool is_ahead = slot->state && slot->state->tick_ns > now_ns + kClockErrorNs;
  if (slot->state && (slot->is_deleted || slot->is_paused || is_ahead)) {
    alerts::retire(table_.step(*slot, now_ns));
    if ((!slot->is_paused && !rule.is_recording()) || is_ahead)
      slot->state->tick_ns = std::min(slot->state->tick_ns, now_ns - rule.interval_ns);
  }
  if (rule.is_recording()) return schedule_recording(slot);
  // A rule whose state cannot be stored waits, and catches up later.
  if (slot->is_deleted || slot->is_paused || slot->history.size() > kUncommittedHistoryMax) return;
  const base::Clock::Monotonic now = parts_.clock.monotonic();
  const bool is_due =
      !slot->state || slot->is_behind || rule.due_tick(now_ns) > slot->state->tick_ns;
  if (is_due && !slot->is_evaluating && now >= slot->retry_at) {
    slot->is_evaluating = true;
    slot->queued_ns = now_ns;
    submit(slot->is_slow ? workers_->slow : workers_->quick, slot,
           [this, is_slow = slot->is_slow](const Job& job) { evaluate(job, is_slow); });
  }
  // The present comes first.
  if (is_due || slot->is_replaying || now < slot->replay_at || rule.is_event_rule()) return;
  if (slot->state->stale_ticks.empty() && slot->state->replaying.empty()) return;
  slot->is_replaying = true;
  submit(workers_->replays, slot,
         [this, ranges = alerts::begin_replay(table_.step(*slot, now_ns))](const Job& job) {
           replay(job, ranges);
         });
}

void Evaluator::evaluate(const Job& job, bool is_slow) {
  {
    const base::MutexLock lock(mutex_);
    job.slot->queued_ns = 0;
  }
  const Result<> done = try_evaluate(job, is_slow);
  const base::MutexLock lock(mutex_);
  RuleSlot& slot = *job.slot;
  slot.is_evaluating = false;
  if (done || is_stopped_ || slot.generation != job.generation) return;
  if (done.error().code == ErrorCode::kTimeout && !is_slow)
    slot.is_slow = true;
  else
    fail(slot, done.error());
}

Result<> Evaluator::try_evaluate(const Job& job, bool is_slow) {
  const alerts::Rule& rule = *job.rule;
  RuleSlot& slot = *job.slot;
  const RuleReader::ViewPtr view = TRY(reader_.view(job.queued));
  TickRequest request{.tick_ns = rule.due_tick(view->taken_ns)};
  query::CpuShare cpu;
  bool takes_turns = false;
  {
    const base::MutexLock lock(mutex_);
    if (slot.generation != job.generation) return {};
    if (!slot.state) {
      slot.state = initial_state(rule, view->taken_ns, view->log_end);
      slot.must_commit = true;
    }
    table_.follow_roles(slot, view->taken_ns);
    if (request.tick_ns < slot.state->tick_ns) return {};
    takes_turns = backlogged_.contains(auth::tenant_of({.rule_audience = slot.audience}));
    request.previous_tick_ns = slot.state->tick_ns;
    request.cursor = slot.state->cursor;
    request.failures = slot.state->failures;
    request.costly_before = slot.costly_before;
    for (const alerts::Alert& alert : slot.state->alerts) request.known.insert(alert.keys);
  }
  alerts::Runner runner =
      TRY(runner_for(job, *view, is_slow ? kSlowRuleTimeout : kQuickRuleTimeout));
  if (!is_slow) runner.options.threads = 1;
  if (takes_turns) runner.options.cpu = &cpu;
  const Steady::time_point began = Steady::now();
  TickResult result = TRY(reader_.read_tick(*view, runner, rule, request));
  const Steady::duration took = Steady::now() - began;
  const base::MutexLock lock(mutex_);
  counters_.evaluation_time += took;
  slot.is_slow = took > kQuickRuleTime;
  if (slot.generation == job.generation) apply(slot, request.tick_ns, std::move(result));
  return {};
}

void Evaluator::apply(RuleSlot& slot, std::int64_t tick_ns, TickResult result) {
  const alerts::Step step = table_.step(slot, parts_.clock.wall_ns());
  alerts::State& state = step.state;
  ++counters_.evaluations;
  counters_.missed_ticks += static_cast<std::uint64_t>(
      std::max<std::int64_t>(((tick_ns - state.tick_ns) / step.rule.interval_ns) - 1, 0));
  if (result.lost_events)
    step.history.push_back(
        {.event = "gap", .detail = "a partition was recovered without its last events"});
  slot.costly_before = std::move(result.costly_before);
  if (result.rows.error) ++counters_.skipped_samples;
  if (!step.rule.is_event_rule()) note_late_events(step, tick_ns, result.late_times);
  state.late_events += result.too_late;
  state.cursor = std::move(result.cursor);
  const std::vector<std::int64_t> before = quiet_changes(state);
  apply_tick(step, tick_ns, std::move(result.rows));
  if (quiet_changes(state) != before) slot.must_commit = true;
  slot.is_behind = result.is_behind;
  slot.has_new_firing_set = true;
}

// Retries within one tick count as one failure, so that a brief failover reports no rule as broken.
void Evaluator::fail(RuleSlot& slot, const Error& error) {
  const std::int64_t now_ns = parts_.clock.wall_ns();
  const std::int64_t tick_ns = slot.rule->due_tick(now_ns);
  std::chrono::nanoseconds delay(tick_ns + slot.rule->interval_ns + slot.rule->offset_ns - now_ns);
  const bool may_pass =
      error.code == ErrorCode::kUnavailable || error.code == ErrorCode::kOverloaded;
  if (may_pass) delay = std::min<std::chrono::nanoseconds>(delay, kUnavailableRetryDelay);
  slot.retry_at = parts_.clock.monotonic() + delay;
  ++counters_.failures;
  if (!slot.state || std::exchange(slot.failed_tick_ns, tick_ns) == tick_ns) return;
  const std::int64_t broken_ns = slot.state->broken_ns;
  apply_failure(table_.step(slot, now_ns), error.one_line());
  if (slot.state->broken_ns != broken_ns) slot.must_commit = slot.has_new_firing_set = true;
}

void Evaluator::replay(const Job& job, const std::vector<alerts::TimeRange>& ranges) {
  std::vector<alerts::Alert> periods;
  std::vector<alerts::TimeRange> gaps;
  std::optional<Error> omission;
  const Steady::time_point deadline = Steady::now() + kReplayTime;
  const auto read = [&]() -> Result<> {
    const RuleReader::ViewPtr view = TRY(reader_.view(job.queued));
    alerts::Runner runner = TRY(runner_for(job, *view, kSlowRuleTimeout));
    runner.options.threads = 1;
    for (const alerts::TimeRange& range : ranges) {
      const alerts::Replay past =
          TRY(alerts::replay(runner, *job.rule, range, [&] { return Steady::now() > deadline; }));
      periods.insert(periods.end(), past.periods.begin(), past.periods.end());
      if (past.error) omission = past.error;
      if (past.is_truncated) gaps.push_back({range.first_ns, past.ticks.first_ns});
    }
    return {};
  };
  const Result<> done = read();
  const base::MutexLock lock(mutex_);
  RuleSlot& slot = *job.slot;
  slot.is_replaying = false;
  if (is_stopped_ || slot.generation != job.generation) return;
  const std::chrono::nanoseconds pause(kTicksBetweenReplays *
                                       std::min(job.rule->interval_ns, alerts::kMinuteNs));
  slot.replay_at = parts_.clock.monotonic() + pause;
  const alerts::Step step = table_.step(slot, parts_.clock.wall_ns());
  if (!done) {
    step.history.push_back({.event = "error", .detail = "replay: " + done.error().message});
    return;
  }
  ++counters_.replays;
  for (const alerts::TimeRange& gap : gaps) note_gap(step, gap);
  finish_replay(step, std::move(periods));
  if (!omission) return;
  apply_omission(step, *omission);
  slot.must_commit = slot.has_new_firing_set = true;
}

}  // namespace lynxdb::alerting
