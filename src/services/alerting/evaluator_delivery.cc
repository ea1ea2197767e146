// From the committed outbox to the dispatcher, and back.
#include <algorithm>
#include <utility>

#include "services/alerting/alert_messages.h"
#include "services/alerting/evaluator.h"
#include "services/alerts/outbox.h"
#include "services/auth/audience.h"

namespace lynxdb::alerting {
namespace {

constexpr std::size_t kAlertsWithSamplesMax = 10;  // Per message.
constexpr std::chrono::seconds kFullQueueDelay{10};
constexpr std::chrono::seconds kSampleTime{5};
constexpr std::chrono::seconds kSampleWaitMax{30};  // In a storm, being prompt matters more.

// A message goes out even if its samples cannot be read.
Result<> add_samples(const alerts::Runner& runner, const alerts::Rule& rule,
                     const alerts::Notice& notice, notify::Message& message) {
  const auto deadline = std::chrono::steady_clock::now() + kSampleTime;
  std::size_t left = kAlertsWithSamplesMax;
  for (std::size_t at = 0; at < notice.alerts.size() && left > 0; ++at) {
    if (message.alerts[at].is_resolved || std::chrono::steady_clock::now() > deadline) continue;
    message.alerts[at].samples = TRY(read_samples(runner, rule, notice.alerts[at]));
    --left;
  }
  return {};
}

}  // namespace

void Evaluator::offer_notices(const RuleSlotPtr& slot) {
  if (!slot->state) return;
  notify::Dispatcher& dispatcher = parts_.dispatcher;
  // Reminders must not announce what is not committed, but ending them is always safe.
  const bool is_committed = !slot->must_commit && slot->history.empty();
  if (slot->has_new_firing_set && (is_committed || slot->is_deleted)) {
    slot->has_new_firing_set = false;
    std::vector<std::string> receivers;
    for (const std::string& name : slot->state->receivers)
      if (const auto receiver = dispatcher.resolve(slot->audience, name))
        receivers.push_back(*receiver);
    dispatcher.set_firing(receivers, firing_set_of(*slot, dispatcher.external_url()));
  }
  if (parts_.clock.monotonic() < slot->offer_at) return;
  for (const alerts::Notice* notice : alerts::sendable(*slot->state)) {
    const Result<std::string> receiver = dispatcher.resolve(slot->audience, notice->receiver);
    if (receiver && slot->offered.contains(notice->id) &&
        std::ranges::find_last(slot->state->outbox, notice->receiver, &alerts::Notice::receiver)
                .data() != notice)
      dispatcher.hurry(*receiver, notice->id);
    if (!slot->sendable.contains(notice->id) || slot->offered.contains(notice->id)) continue;
    // The receiver may have been restricted since the rule was stored.
    if (!receiver && receiver.error().code == ErrorCode::kForbidden)
      return finish_delivery(*slot, std::string(notice->id),
                             {.error = "it is restricted to other teams"});
    if (receiver) {
      slot->offered.insert(notice->id);
      submit(
          workers_->deliveries, slot,
          [this, notice = *notice, message = message_of(*slot, *notice, dispatcher.external_url())](
              const Job& job) { deliver(job, notice, message); });
    } else if (slot->is_deleted || std::ranges::count(slot->rule->notify, notice->receiver) == 0) {
      // While the rule still names an unknown receiver, the message waits for it.
      return finish_delivery(*slot, std::string(notice->id), {.error = "no such receiver"});
    }
  }
}

void Evaluator::deliver(const Job& job, const alerts::Notice& notice, notify::Message message) {
  const auto read = [&]() -> Result<> {
    const RuleReader::ViewPtr view = TRY(reader_.view(job.queued));
    return add_samples(TRY(runner_for(job, *view, kSampleTime)), *job.rule, notice, message);
  };
  // A message that waited for a former receiver must not quote what a later author can read.
  const bool may_quote = !auth::is_role_audience(job.slot->audience) ||
                         std::ranges::count(job.rule->notify, notice.receiver) > 0;
  const bool wants_samples = may_quote && job.rule->samples > 0 && !job.rule->query.text.empty() &&
                             notice.kind != alerts::Notice::Kind::kBroken &&
                             message.kind != notify::Kind::kResolved &&
                             Steady::now() - job.queued < kSampleWaitMax;
  const Result<> sampled = wants_samples ? read() : Result<>();
  const base::MutexLock lock(mutex_);
  RuleSlot& slot = *job.slot;
  if (is_stopped_ || !is_active_ || slot.offer_epoch != job.offer_epoch ||
      !slot.sendable.contains(notice.id))
    return;
  if (!sampled)
    parts_.log(base::Severity::kWarning,
               "alerts: no samples for " + state_name(*job.rule) + ": " + sampled.error().message);
  if (message.kind == notify::Kind::kFiring) {
    if (slot.samples.size() > kAlertsWithSamplesMax) slot.samples.clear();
    for (std::size_t at = 0; at < notice.alerts.size(); ++at)
      if (!message.alerts[at].samples.empty())
        slot.samples[notice.alerts[at].keys] = message.alerts[at].samples;
    slot.has_new_firing_set = true;
  }
  if (slot.state && slot.state->deferred.contains(notice.id))
    message.deferred = slot.state->deferred.at(notice.id);
  const auto done = [this, owner = job.slot, id = notice.id](const notify::Outcome& outcome) {
    const base::MutexLock done_lock(mutex_);
    finish_delivery(*owner, id, outcome);
  };
  const Result<std::string> receiver = parts_.dispatcher.resolve(slot.audience, notice.receiver);
  if (receiver && parts_.dispatcher.send(*receiver, std::move(message), done)) return;
  slot.offered.erase(notice.id);
  slot.offer_at = parts_.clock.monotonic() + kFullQueueDelay;
}

void Evaluator::finish_delivery(RuleSlot& slot, const std::string& id,
                                const notify::Outcome& outcome) {
  if (!is_active_ || !slot.state) return;
  alerts::State& state = *slot.state;
  const auto notice = std::ranges::find(state.outbox, id, &alerts::Notice::id);
  if (notice == state.outbox.end()) return;
  slot.history.push_back({.event = outcome.is_delivered ? "delivered" : "delivery_failed",
                          .detail = outcome.error,
                          .receiver = notice->receiver,
                          .message_id = id});
  if (outcome.is_delivered)
    state.delivery_errors.erase(notice->receiver);
  else if (std::ranges::count(slot.rule->notify, notice->receiver) > 0)
    state.delivery_errors[notice->receiver] = outcome.error;
  if (!outcome.deferred.empty()) return alerts::defer(id, outcome.deferred, state);
  state.deferred.erase(id);
  state.outbox.erase(notice);
}

}  // namespace lynxdb::alerting
