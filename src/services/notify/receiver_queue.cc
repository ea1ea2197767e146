#include "services/notify/receiver_queue.h"

#include <algorithm>
#include <utility>

#include "platform/base/backoff.h"
#include "platform/base/random_id.h"
#include "services/notify/normalize.h"

namespace lynxdb::notify {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr milliseconds kPermissionPoll{200};
constexpr std::size_t kResendBatchAlerts = 256;

// Doubles with each failure, and is drawn from a range so that retries do not arrive together.
milliseconds backoff(const DispatcherOptions& options, std::uint32_t failures) {
  const milliseconds low =
      base::exponential_pause(options.backoff_min, options.backoff_max * 2 / 3, failures - 1);
  return base::pause_between(low, low + low / 2, base::random_number());
}

// False if there were none.
bool remove_samples(Message& message) {
  bool had_samples = false;
  for (Alert& alert : message.alerts) had_samples |= !std::exchange(alert.samples, {}).empty();
  return had_samples;
}

}  // namespace

ReceiverQueue::ReceiverQueue(DispatcherOptions options, const config::ReceiverConfig& receiver,
                             const std::string& external_url)
    : options_(std::move(options)), sender_(options_, [this] { return is_cancelled(); }) {
  configure(receiver, external_url);
  thread_ = std::thread([this] { run(); });
}

void ReceiverQueue::configure(const config::ReceiverConfig& receiver,
                              const std::string& external_url) {
  const base::MutexLock lock(mutex_);
  const bool is_same = target_ != nullptr && target_->receiver == receiver;
  if (is_same && target_->external_url == external_url) return;
  target_ = std::make_shared<const Target>(Target{receiver, external_url});
  if (is_same) return;
  status_.name = receiver.name;
  status_.type = to_string(receiver.type);
  status_.error.clear();
  set_error(receiver.error);
  if (receiver.type != config::ReceiverType::kAlertmanager) firing_.clear();
  is_gone_ = false;
  next_attempt_ = next_resend_ = steady_clock::now();
  changed_.notify_all();
}

Result<> ReceiverQueue::push(Message message, Done done) {
  std::size_t bytes = size_bytes(message);
  const base::MutexLock lock(mutex_);
  if (is_stopping_) return Error{ErrorCode::kCancelled, "the receiver is stopping"};
  const auto is_same = [&](const auto& entry) { return entry->message.id == message.id; };
  if (std::ranges::any_of(entries_, is_same)) return {};
  if (bytes_ + bytes > options_.queue_bytes_max && remove_samples(message))
    bytes = size_bytes(message);
  if (entries_.size() >= options_.queue_messages_max ||
      (!entries_.empty() && bytes_ + bytes > options_.queue_bytes_max))
    return Error{ErrorCode::kOverloaded, "the queue of receiver " + status_.name + " is full"};
  if (target_->receiver.type == config::ReceiverType::kAlertmanager) firing_.observe(message);
  entries_.push_back(std::make_shared<Entry>(Entry{std::move(message), std::move(done), bytes}));
  bytes_ += bytes;
  changed_.notify_all();
  return {};
}

void ReceiverQueue::set_firing(const Message& firing, bool is_addressed) {
  const base::MutexLock lock(mutex_);
  if (target_->receiver.type != config::ReceiverType::kAlertmanager) return;
  if (is_addressed && !firing.alerts.empty()) {
    firing_.replace(firing);
  } else {
    firing_.remove(firing);
  }
}

void ReceiverQueue::drop_all() {
  const base::MutexLock lock(mutex_);
  is_dropped_ = true;
  entries_.clear();
  bytes_ = 0;
  firing_.clear();
  next_attempt_ = steady_clock::now();
  // This node will not learn when the receiver recovers.
  status_.error = target_->receiver.error;
  is_gone_ = false;
}

bool ReceiverQueue::is_dropping() const {
  const base::MutexLock lock(mutex_);
  return is_working_ && is_dropped_;
}

Outcome ReceiverQueue::test(const Message& message) {
  TargetPtr target;
  {
    const base::MutexLock lock(mutex_);
    target = target_;
  }
  Sender sender(options_, [this] { return is_stopping_.load(); });
  const Verdict verdict =
      sender.send(target->receiver, message.id, bodies_of(message, *target).front());
  const bool is_delivered = verdict.action == Verdict::Action::kAccepted;
  const base::MutexLock lock(mutex_);
  if (target == target_) record(verdict);
  if (is_delivered) next_attempt_ = steady_clock::now() + request_spacing(target->receiver.type);
  changed_.notify_all();
  return {is_delivered, verdict.error, 1};
}

ReceiverStatus ReceiverQueue::status() const {
  const base::MutexLock lock(mutex_);
  ReceiverStatus status = status_;
  status.queued = entries_.size();
  return status;
}

void ReceiverQueue::interrupt() {
  const base::MutexLock lock(mutex_);
  is_stopping_ = true;
  changed_.notify_all();
}

void ReceiverQueue::stop() {
  interrupt();
  if (thread_.joinable()) thread_.join();
}

void ReceiverQueue::fail_all(const std::string& error) {
  std::deque<std::shared_ptr<Entry>> entries;
  {
    const base::MutexLock lock(mutex_);
    entries.swap(entries_);
  }
  for (const auto& entry : entries)
    if (entry->done) entry->done({false, error, entry->outcome.attempts});
}

void ReceiverQueue::run() {
  while (const std::optional<Work> work = wait_for_work()) {
    if (options_.may_send && !options_.may_send()) {
      const base::MutexLock lock(mutex_);
      if (!is_stopping_) changed_.wait_until(mutex_, steady_clock::now() + kPermissionPoll);
    } else if (work->entry != nullptr) {
      attempt(*work->entry, work->target);
    } else {
      resend(*work->target);
    }
  }
}

std::optional<ReceiverQueue::Work> ReceiverQueue::wait_for_work() {
  const base::MutexLock lock(mutex_);
  while (!is_stopping_) {
    is_dropped_ = false;
    is_working_ = true;
    const Time now = steady_clock::now();
    if (now >= next_resend_) {
      if (!firing_.empty()) return Work{target_, nullptr};
      next_resend_ = now + options_.resend_interval;
    }
    if (!entries_.empty() && now >= next_attempt_) return Work{target_, entries_.front()};
    is_working_ = false;
    changed_.wait_until(mutex_,
                        entries_.empty() ? next_resend_ : std::min(next_resend_, next_attempt_));
  }
  is_working_ = false;
  return std::nullopt;
}

// Sends one request of the message.
void ReceiverQueue::attempt(Entry& entry, const TargetPtr& target) {
  if (entry.target != target) entry.next_body = 0;
  // Bodies may hold the current time, so they are encoded again after waiting.
  if (entry.target != target || entry.failures > 0)
    entry.bodies = bodies_of(entry.message, *target);
  entry.target = target;
  if (entry.bodies.empty()) return finish(entry);
  std::optional<Verdict> verdict;
  {
    const base::MutexLock lock(mutex_);
    if (is_gone_) verdict = {Verdict::Action::kGone, status_.error};
  }
  if (!verdict)
    verdict = sender_.send(target->receiver, entry.message.id, entry.bodies[entry.next_body]);
  ++entry.outcome.attempts;
  {
    const base::MutexLock lock(mutex_);
    const bool is_accepted = verdict->action == Verdict::Action::kAccepted;
    if (is_dropped_ || (!is_accepted && (is_stopping_ || target != target_))) return;
    record(*verdict);
    if (!settle(entry, *verdict)) return;
  }
  finish(entry);
}

// Decides what happens next, and when. True if the message is finished.
bool ReceiverQueue::settle(Entry& entry, const Verdict& verdict) {
  const Time now = steady_clock::now();
  next_attempt_ = now + request_spacing(target_->receiver.type);
  if (verdict.action == Verdict::Action::kRetry) {
    const milliseconds wait = std::max(verdict.retry_after, backoff(options_, ++entry.failures));
    const std::chrono::nanoseconds age(options_.clock->wall_ns() - entry.message.created_ns);
    const bool is_expired = age >= options_.give_up_after;
    next_attempt_ = std::max(next_attempt_, now + (is_expired ? verdict.retry_after : wait));
    if (is_expired) entry.outcome.error = "gave up retrying: " + verdict.error;
    return is_expired;
  }
  if (verdict.action == Verdict::Action::kShorten && remove_samples(entry.message)) {
    ++entry.failures;
    return false;
  }
  entry.failures = 0;
  if (verdict.action != Verdict::Action::kAccepted) entry.outcome.error = verdict.error;
  return ++entry.next_body == entry.bodies.size();
}

// The entry stays queued while `done` runs, so that offering it again does not repeat it.
void ReceiverQueue::finish(Entry& entry) {
  entry.outcome.is_delivered = entry.outcome.error.empty();
  if (entry.done && !is_dropped_) entry.done(entry.outcome);
  const base::MutexLock lock(mutex_);
  ++(entry.outcome.is_delivered ? status_.delivered : status_.failed);
  if (is_dropped_) return;
  if (!entry.outcome.is_delivered && status_.error.empty()) set_error(entry.outcome.error);
  bytes_ -= entry.bytes;
  entries_.pop_front();
}

void ReceiverQueue::resend(const Target& target) {
  FiringSets::Position position;
  Verdict verdict;
  while (verdict.action != Verdict::Action::kRetry && !is_cancelled()) {
    Message batch;
    {
      const base::MutexLock lock(mutex_);
      batch.alerts = firing_.next(position, kResendBatchAlerts);
    }
    if (batch.alerts.empty()) break;
    for (const std::string& body : bodies_of(batch, target)) {
      verdict = sender_.send(target.receiver, "", body);
      const base::MutexLock lock(mutex_);
      if (!is_cancelled()) record(verdict);
    }
  }
  const base::MutexLock lock(mutex_);
  next_resend_ = steady_clock::now() + std::max(options_.resend_interval, verdict.retry_after);
}

Bodies ReceiverQueue::bodies_of(const Message& message, const Target& target) const {
  return encode({target.receiver, message, target.external_url, options_.clock->wall_ns()});
}

void ReceiverQueue::record(const Verdict& verdict) {
  const std::int64_t now_ns = options_.clock->wall_ns();
  if (verdict.action == Verdict::Action::kAccepted) status_.last_success_ns = now_ns;
  if (!verdict.error.empty()) {
    status_.last_failure_ns = now_ns;
    ++status_.failed_attempts;
  }
  is_gone_ = verdict.action == Verdict::Action::kGone;
  set_error(verdict.error);
}

// Logs when the receiver breaks or recovers, not every attempt.
void ReceiverQueue::set_error(const std::string& error) {
  if (options_.log && error.empty() != status_.error.empty())
    options_.log(
        error.empty() ? base::Severity::kInfo : base::Severity::kWarning,
        "alert receiver " + status_.name + (error.empty() ? " works again" : ": " + error));
  status_.error = error;
}

}  // namespace lynxdb::notify
