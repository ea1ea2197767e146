// Writes the ticks of recording rules in order. Each is one request, so that a refusal costs no
// other rule a sample. Each is committed before the next, so that a successor repeats at most one.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "platform/base/backoff.h"
#include "platform/base/random_id.h"
#include "query/execution/cpu_share.h"
#include "services/alerting/alert_messages.h"
#include "services/alerting/evaluator.h"
#include "services/alerts/logql_rule.h"
#include "services/alerts/recording.h"
#include "services/auth/tenant.h"
#include "services/notify/remote_write.h"
#include "services/notify/verdict.h"

namespace lynxdb::alerting {
namespace {

using WriteAction = notify::Verdict::Action;

constexpr std::chrono::seconds kRecordingTimeout{120};
constexpr std::chrono::milliseconds kWriteBackoffMin{500};
constexpr std::chrono::milliseconds kWriteBackoffMax{20'000};
constexpr int kPausePerQueryTime = 4;  // A retry runs the query again.
// After this long, Prometheus ends a series by itself.
constexpr std::int64_t kPrometheusLookbackNs = 5 * alerts::kMinuteNs;

std::chrono::milliseconds write_backoff(std::uint32_t retries) {
  const auto low = base::exponential_pause(kWriteBackoffMin, kWriteBackoffMax, retries);
  return base::pause_between(low, low + (low / 2), base::random_number());
}

// How long the last samples of a deleted or paused rule stay current.
std::int64_t last_sample_life_ns(const alerts::Rule& rule) {
  return std::min(rule.interval_ns, 2 * alerts::kMinuteNs);
}

Result<std::string> find_write_target(const notify::Dispatcher& dispatcher, const std::string& name,
                                      const std::string& audience) {
  const std::string receiver = TRY(dispatcher.resolve(audience, name));
  if (dispatcher.has_type(receiver, config::ReceiverType::kPrometheus)) return receiver;
  return Error{ErrorCode::kNotFound,
               fmt::format("there is no receiver '{}' of type prometheus", name),
               "name another in `write_to`"};
}

// The series of a large tick are computed again for the next one, instead of staying in memory.
std::optional<std::vector<std::string>> if_small(std::vector<std::string> series) {
  constexpr std::size_t kKeptBytesMax = std::size_t{256} << 10U;
  std::size_t bytes = 0;
  for (const std::string& labels : series) bytes += labels.size();
  if (bytes > kKeptBytesMax) return std::nullopt;
  return series;
}

bool may_query_pass_later(ErrorCode code) {
  return code == ErrorCode::kUnavailable || code == ErrorCode::kOverloaded ||
         code == ErrorCode::kCancelled || code == ErrorCode::kIo;
}

}  // namespace

// One attempt at a rule's oldest queued tick.
struct Evaluator::Recording {
  std::int64_t tick_ns = 0;
  notify::RemoteWrite request{};  // Without a body if there is nothing to do.
  std::uint64_t skipped_samples = 0;
  bool is_written = false;
  bool is_hopeless = false;  // Another attempt would fail too.
  std::chrono::nanoseconds query_time{0};
  std::chrono::nanoseconds retry_after{0};
};

void Evaluator::schedule_recording(const RuleSlotPtr& slot) {
  const std::int64_t now_ns = parts_.clock.wall_ns();
  const alerts::Rule& rule = *slot->rule;
  if (is_paused_ || !may_send() || slot->is_evaluating || slot->must_commit ||
      parts_.clock.monotonic() < slot->retry_at)
    return;
  const bool has_ended = slot->is_deleted || slot->is_paused;
  if (has_ended) {
    // If the rule has only moved, its next samples arrive first and the markers are refused.
    if (!slot->state || !slot->written_series ||
        now_ns - rule.offset_ns < slot->state->tick_ns + (2 * last_sample_life_ns(rule)))
      return;
  } else if (slot->state && queued_ticks(rule, *slot->state, now_ns) == 0) {
    return;
  }
  slot->is_evaluating = true;
  slot->queued_ns = has_ended ? 0 : now_ns;
  submit(workers_->recordings, slot,
         std::bind_front(has_ended ? &Evaluator::end_series : &Evaluator::record, this));
}

void Evaluator::record(const Job& job) {
  RuleSlot& slot = *job.slot;
  {
    const base::MutexLock lock(mutex_);
    slot.queued_ns = 0;
  }
  Recording attempt;
  Result<> done = prepare_recording(job, attempt);
  if (done) done = send_recording(job, attempt);
  const base::MutexLock lock(mutex_);
  slot.is_evaluating = false;
  // A written tick counts even if the rule has changed since: it cannot be written again.
  if (attempt.is_written ? slot.offer_epoch != job.offer_epoch
                         : done || is_stopped_ || slot.generation != job.generation)
    return;
  const std::string old_error = slot.state ? slot.state->error : "";
  if (!done) fail(slot, done.error());
  if (slot.state && slot.state->error != old_error) slot.must_commit = true;  // For other nodes.
  if (!done && !attempt.is_hopeless) {
    slot.retry_at =
        parts_.clock.monotonic() + std::max<std::chrono::nanoseconds>(
                                       write_backoff(slot.write_retries++), attempt.retry_after);
    return;
  }
  const alerts::Step step = table_.step(slot, parts_.clock.wall_ns());
  if (done) {
    note_written_tick(step, attempt.tick_ns);
    ++counters_.evaluations;
    counters_.skipped_samples += attempt.skipped_samples;
    if (attempt.skipped_samples > 0 && !slot.skips_samples)
      step.history.push_back(
          {.event = "gap",
           .detail = "some results are missing: a row has no number or repeats a series"});
    slot.skips_samples = attempt.skipped_samples > 0;
    counters_.evaluation_time += attempt.query_time;
    slot.failed_tick_ns = 0;
    slot.has_new_firing_set = true;
  } else {
    drop_ticks(step, attempt.tick_ns, done.error().message);
  }
  // Also after a refusal, or a stale marker that caused it would be sent for ever.
  if (!attempt.request.body.empty() && slot.rule->write_to == job.rule->write_to)
    slot.written_series = if_small(std::move(attempt.request.series));
  slot.write_retries = 0;
  slot.retry_at = {};
  slot.must_commit = true;
}

Result<> Evaluator::prepare_recording(const Job& job, Recording& attempt) {
  const alerts::Rule& rule = *job.rule;
  RuleSlot& slot = *job.slot;
  const RuleReader::ViewPtr view = TRY(reader_.view(job.queued));
  std::vector<std::string> previous;
  std::optional<std::int64_t> forgotten_tick_ns;
  bool takes_turns = false;
  {
    const base::MutexLock lock(mutex_);
    if (slot.generation != job.generation) return {};
    if (!slot.state) slot.state = initial_state(rule, view->taken_ns, {});
    slot.state->cursor = view->log_end;  // For an event rule that takes its name.
    table_.follow_roles(slot, view->taken_ns);
    if (queued_ticks(rule, *slot.state, view->taken_ns) == 0) return {};
    if (slot.written_series)
      previous = *slot.written_series;
    else if (slot.state->was_evaluated)
      forgotten_tick_ns = slot.state->tick_ns;
    if (drop_expired_ticks(table_.step(slot, view->taken_ns))) slot.must_commit = true;
    attempt.tick_ns = rule.tick_after(slot.state->tick_ns);
    takes_turns = backlogged_.contains(auth::tenant_of({.rule_audience = slot.audience})) ||
                  queued_ticks(rule, *slot.state, view->taken_ns) > 1;
  }
  TRY(find_write_target(parts_.dispatcher, rule.write_to, slot.audience));
  query::CpuShare cpu;
  alerts::Runner runner = TRY(runner_for(job, *view, kRecordingTimeout));
  if (takes_turns) runner.options.cpu = &cpu;
  const std::string team = slot.audience.empty() ? "" : owner_name(slot.audience);
  const Steady::time_point began = Steady::now();
  const Result<alerts::TickSamples> samples = read_recording(runner, rule, team, attempt.tick_ns);
  if (!samples) {
    attempt.is_hopeless = !may_query_pass_later(samples.error().code);
    return samples.error();
  }
  if (forgotten_tick_ns)
    if (const auto before = read_recording(runner, rule, team, *forgotten_tick_ns))
      previous = notify::encode_remote_write(before->values, {}, 0).series;
  attempt.skipped_samples = samples->skipped;
  attempt.query_time = Steady::now() - began;
  attempt.request = notify::encode_remote_write(samples->values, previous, attempt.tick_ns);
  return {};
}

Result<> Evaluator::send_recording(const Job& job, Recording& attempt) {
  {
    const base::MutexLock lock(mutex_);
    if (attempt.request.body.empty() || job.slot->generation != job.generation || !may_send())
      return {};
  }
  const std::string& receiver = job.rule->write_to;
  const std::string target =
      TRY(find_write_target(parts_.dispatcher, receiver, job.slot->audience));
  const notify::Verdict verdict =
      parts_.dispatcher.write(target, attempt.request.body, alerts::loki_tenant_of(*job.rule));
  attempt.is_written = verdict.action == WriteAction::kAccepted;
  if (attempt.is_written) return {};
  attempt.is_hopeless = verdict.action != WriteAction::kRetry;
  attempt.retry_after = std::max<std::chrono::nanoseconds>(verdict.retry_after,
                                                           kPausePerQueryTime * attempt.query_time);
  return Error{ErrorCode::kUnavailable,
               fmt::format("receiver '{}' {} its samples: {}", receiver,
                           attempt.is_hopeless ? "refused" : "has not yet taken", verdict.error)};
}

void Evaluator::end_series(const Job& job) {
  RuleSlot& slot = *job.slot;
  Recording attempt;
  {
    const base::MutexLock lock(mutex_);
    if (slot.state && slot.written_series) {
      // Just before the next tick, which the rule writes if it is resumed.
      attempt.tick_ns = slot.state->tick_ns + last_sample_life_ns(*job.rule) - 1;
      attempt.request = notify::encode_remote_write({}, *slot.written_series, attempt.tick_ns);
    }
  }
  const Result<> sent = send_recording(job, attempt);
  const base::MutexLock lock(mutex_);
  slot.is_evaluating = false;
  if (slot.generation != job.generation) return;
  if (attempt.is_written || attempt.is_hopeless ||
      parts_.clock.wall_ns() - attempt.tick_ns > kPrometheusLookbackNs)
    slot.written_series.reset();
  else if (!sent)
    slot.retry_at = parts_.clock.monotonic() + write_backoff(slot.write_retries++);
}

}  // namespace lynxdb::alerting
