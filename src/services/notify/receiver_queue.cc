#include "services/notify/receiver_queue.h"

#include <algorithm>
#include <utility>

#include "platform/base/backoff.h"
#include "platform/base/random_id.h"
#include "platform/config/receiver_values.h"
#include "services/notify/normalize.h"

namespace lynxdb::notify {
namespace {

using config::ReceiverType;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr milliseconds kPermissionPoll{200};
constexpr std::size_t kResendBatchAlerts = 256;
// A Teams workflow may post 25 times in 300 s, but its webhook accepts more. It posts a little
// later than it accepts, hence the margin.
constexpr std::size_t kTeamsPostsMax = 25;
constexpr std::chrono::seconds kTeamsPostWindow{315};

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

// Removes the log lines, or else the links. False if there were neither.
bool shorten(Message& message) {
  if (remove_samples(message)) return true;
  bool had_links = !std::exchange(message.link, {}).empty();
  for (Alert& alert : message.alerts) had_links |= !std::exchange(alert.link, {}).empty();
  return had_links;
}

// The wall clock is read only once, so that its jumps do not expire what is queued.
steady_clock::time_point end_of_retries(const DispatcherOptions& options, const Message& message) {
  const std::int64_t age_ns =
      std::max<std::int64_t>(options.clock->wall_ns() - message.created_ns, 0);
  return options.clock->monotonic() + options.give_up_after - std::chrono::nanoseconds(age_ns);
}

bool needs_expiry(const config::ReceiverConfig& receiver, Kind kind) {
  return receiver.type == ReceiverType::kAlertmanager &&
         (kind == Kind::kEvent || kind == Kind::kLate || kind == Kind::kTest);
}

std::vector<std::string> bare_addresses(const std::vector<std::string>& mailboxes) {
  std::vector<std::string> addresses;
  for (const std::string& mailbox : mailboxes) {
    std::string address = config::parse_mailbox(mailbox).value_or(config::Mailbox{}).address;
    if (std::ranges::count(addresses, address) == 0) addresses.push_back(std::move(address));
  }
  return addresses;
}

}  // namespace

ReceiverQueue::ReceiverQueue(DispatcherOptions options, const config::ReceiverConfig& receiver,
                             const std::string& external_url)
    : options_(std::move(options)),
      sender_(options_, [this] { return is_cancelled(); }),
      expiring_(options_.queue_bytes_max) {
  configure(receiver, external_url);
  thread_ = std::thread([this] { run(); });
}

void ReceiverQueue::configure(const config::ReceiverConfig& receiver,
                              const std::string& external_url) {
  const base::MutexLock lock(mutex_);
  const bool is_same = target_ != nullptr && target_->receiver == receiver;
  if (is_same && target_->external_url == external_url) return;
  const TargetPtr old = std::exchange(
      target_,
      std::make_shared<const Target>(Target{receiver, external_url, bare_addresses(receiver.to)}));
  if (is_same) return;
  // What its rule has forgotten must not follow a redirect: nobody checked who may read it.
  if (old != nullptr && receiver.audience) {
    if (old->receiver.urls != receiver.urls) expiring_.clear();
    for (const std::string& recipient : target_->recipients)
      for (const EntryPtr& entry : entries_)
        if (entry->mail.is_reported && !std::ranges::contains(old->recipients, recipient))
          entry->mail.settled.insert(recipient);
  }
  status_.name = receiver.name;
  status_.type = to_string(receiver.type);
  status_.error.clear();
  set_error(receiver.error);
  if (receiver.type != ReceiverType::kAlertmanager) {
    firing_.clear();
    expiring_.clear();
  }
  is_gone_ = false;
  next_resend_ = steady_clock::now();
  retry_now();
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
  const Time end = end_of_retries(options_, message);
  entries_.push_back(std::make_shared<Entry>(std::move(message), std::move(done), bytes, end));
  if (Entry& entry = *entries_.back(); !entry.message.deferred.empty()) {
    entry.mail = {.has_reached_some = true, .is_reported = true};
    for (const std::string& recipient : target_->recipients)
      if (!std::ranges::contains(entry.message.deferred, recipient))
        entry.mail.settled.insert(recipient);
  }
  bytes_ += bytes;
  changed_.notify_all();
  return {};
}

void ReceiverQueue::hurry(const std::string& message_id) {
  const base::MutexLock lock(mutex_);
  if (hurried_.insert(partial_.extract(message_id)).inserted) changed_.notify_all();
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
  // Their schedules have gone on to the next run, so nobody will offer them again.
  for (const EntryPtr& entry : entries_)
    if (entry->mail.is_reported && entry->message.report && options_.log)
      options_.log(base::Severity::kWarning, "alert receiver " + status_.name + ", message " +
                                                 entry->message.id +
                                                 ": stopped retrying for deferred recipients");
  entries_.clear();
  partial_.clear();
  hurried_.clear();
  bytes_ = 0;
  firing_.clear();
  expiring_.clear();
  next_attempt_ = steady_clock::now();
  // This node will not learn when the receiver recovers.
  status_.error = target_->receiver.error;
  is_gone_ = false;
}

bool ReceiverQueue::is_dropping() const {
  const base::MutexLock lock(mutex_);
  return is_working_ && is_dropped_;
}

ReceiverQueue::TargetPtr ReceiverQueue::current_target() const {
  const base::MutexLock lock(mutex_);
  return target_;
}

Outcome ReceiverQueue::test(Message message) {
  const TargetPtr target = current_target();
  Sender sender(options_, [this] { return is_stopping_.load(); }, 2 * options_.timeout);
  const std::string body = bodies_of(message, *target, sender).front();
  const Verdict verdict = target->receiver.type == ReceiverType::kEmail
                              ? sender.send_mail(target->receiver, body, target->recipients)
                              : sender.send(target->receiver, message.id, body);
  const bool is_delivered = verdict.action == Verdict::Action::kAccepted;
  const base::MutexLock lock(mutex_);
  if (is_delivered) {
    retry_now();
    next_attempt_ += request_spacing(target->receiver.type);
  }
  if (target == target_) record(verdict);
  changed_.notify_all();
  return {is_delivered, verdict.error};
}

Verdict ReceiverQueue::write(const std::string& body, const std::string& tenant) {
  const TargetPtr target = current_target();
  if (target->receiver.type != config::ReceiverType::kPrometheus)
    return {Verdict::Action::kRetry, "its type is not prometheus"};
  Sender sender(options_, [this] { return is_stopping_.load(); });
  Verdict verdict = sender.send(target->receiver, "", body, tenant);
  const base::MutexLock lock(mutex_);
  if (verdict.action != Verdict::Action::kRetry)
    ++(verdict.action == Verdict::Action::kAccepted ? status_.delivered : status_.failed);
  // Refused content is one rule's problem, and the reply may quote its labels.
  if (target == target_ && !is_stopping_ && verdict.action != Verdict::Action::kShorten)
    record(verdict);
  return verdict;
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
  std::deque<EntryPtr> entries;
  {
    const base::MutexLock lock(mutex_);
    entries.swap(entries_);
  }
  for (const auto& entry : entries)
    if (entry->done) entry->done({false, error});
}

void ReceiverQueue::run() {
  while (const std::optional<Work> work = wait_for_work()) {
    if (options_.may_send && !options_.may_send()) {
      const base::MutexLock lock(mutex_);
      if (!is_stopping_) changed_.wait_until(mutex_, steady_clock::now() + kPermissionPoll);
    } else if (work->task == Work::Task::kAttempt) {
      attempt(*work);
    } else if (work->task == Work::Task::kReport) {
      report_early(work->entry);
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
      expiring_.remove_expired(options_.clock->wall_ns());
      if (!firing_.empty() || !expiring_.empty()) return Work{Work::Task::kResend, target_};
      next_resend_ = now + options_.resend_interval;
    }
    if (!hurried_.empty()) return Work{Work::Task::kReport, target_, hurried_.begin()->second};
    Time wake = next_resend_;
    const bool is_mail = target_->receiver.type == ReceiverType::kEmail;
    if (auto work = is_mail ? next_mail(now, wake) : next_request(now, wake)) return work;
    is_working_ = false;
    changed_.wait_until(mutex_, wake);
  }
  is_working_ = false;
  return std::nullopt;
}

std::optional<ReceiverQueue::Work> ReceiverQueue::next_request(Time now, Time& wake) {
  if (entries_.empty()) {
    is_throttled_ = false;
    return std::nullopt;
  }
  Time due = next_attempt_;
  if (target_->receiver.type == ReceiverType::kTeams && teams_posts_.size() == kTeamsPostsMax &&
      options_.clock->monotonic() - teams_posts_.front() < kTeamsPostWindow) {
    due = now + kPermissionPoll;
    if (!std::exchange(is_throttled_, true) && options_.log)
      options_.log(base::Severity::kWarning,
                   "alert receiver " + status_.name +
                       ": messages are waiting, because Teams posts only 25 in five minutes");
  }
  if (now >= due) return Work{Work::Task::kAttempt, target_, entries_.front()};
  wake = std::min(wake, due);
  return std::nullopt;
}

// A mail goes to those of its remaining recipients who are not waiting for an earlier one.
std::optional<ReceiverQueue::Work> ReceiverQueue::next_mail(Time now, Time& wake) {
  std::set<std::string> waiting;
  for (const EntryPtr& entry : entries_) {
    std::vector<std::string> ready;
    bool is_held_up = false;
    for (const std::string& recipient : target_->recipients) {
      if (entry->mail.settled.contains(recipient)) continue;
      if (waiting.insert(recipient).second)
        ready.push_back(recipient);
      else
        is_held_up = true;
    }
    if (ready.empty() && is_held_up) continue;
    if (now >= entry->mail.not_before)
      return Work{Work::Task::kAttempt, target_, entry, std::move(ready)};
    wake = std::min(wake, entry->mail.not_before);
  }
  return std::nullopt;
}

// Sends one request of the message.
void ReceiverQueue::attempt(const Work& work) {
  Entry& entry = *work.entry;
  const TargetPtr& target = work.target;
  const bool is_mail = target->receiver.type == ReceiverType::kEmail;
  if (target->receiver.type == config::ReceiverType::kPrometheus) {
    entry.outcome.error = "a receiver of type prometheus takes no alerts; notify another";
    return finish(work.entry);
  }
  if (entry.message.report && entry.message.report->is_withdrawn && !entry.mail.is_reported) {
    const base::MutexLock lock(mutex_);
    return remove(work.entry);
  }
  if (entry.message.report && !takes_reports(target->receiver.type)) {
    entry.outcome.error = "this type of receiver takes no reports; notify another";
    return finish(work.entry);
  }
  if (entry.target != target) entry.next_body = 0;
  // Bodies may hold the current time, so they are encoded again after waiting.
  if (entry.target != target || entry.failures > 0 || is_mail)
    entry.bodies = bodies_of(entry.message, *target, sender_);
  entry.target = target;
  if (entry.bodies.empty() || (is_mail && work.recipients.empty())) return finish(work.entry);
  std::optional<Verdict> verdict;
  {
    const base::MutexLock lock(mutex_);
    if (is_gone_) verdict = {Verdict::Action::kGone, status_.error};
  }
  if (is_mail)  // Many mails may be waiting for one recipient, so their bodies are not kept.
    verdict = sender_.send_mail(target->receiver, std::exchange(entry.bodies, {}).front(),
                                work.recipients);
  else if (!verdict)
    verdict = sender_.send(target->receiver, entry.message.id, entry.bodies[entry.next_body],
                           entry.message.alerts.empty() ? "" : entry.message.alerts.front().tenant);
  {
    const base::MutexLock lock(mutex_);
    const bool is_accepted = verdict->action == Verdict::Action::kAccepted;
    if (is_dropped_ || (!is_accepted && (is_stopping_ || target != target_))) return;
    const bool is_finished = is_mail ? settle_mail(work, *verdict) : settle(entry, *verdict);
    record(*verdict);
    if (!is_finished) return;
  }
  finish(work.entry);
}

// Decides what happens next, and when. True if the message is finished.
bool ReceiverQueue::settle(Entry& entry, const Verdict& verdict) {
  const Time now = steady_clock::now();
  next_attempt_ = now + request_spacing(target_->receiver.type);
  if (verdict.action == Verdict::Action::kRetry) {
    const milliseconds wait = std::max(verdict.retry_after, backoff(options_, ++entry.failures));
    const bool is_expired = options_.clock->monotonic() >= entry.give_up_at;
    next_attempt_ = std::max(next_attempt_, now + (is_expired ? verdict.retry_after : wait));
    if (is_expired) entry.outcome.error = "gave up retrying: " + verdict.error;
    return is_expired;
  }
  if (verdict.action == Verdict::Action::kShorten && shorten(entry.message)) {
    ++entry.failures;
    return false;
  }
  entry.failures = 0;
  if (verdict.action != Verdict::Action::kAccepted) entry.outcome.error = verdict.error;
  return ++entry.next_body == entry.bodies.size();
}

bool ReceiverQueue::settle_mail(const Work& work, const Verdict& verdict) {
  Entry& entry = *work.entry;
  MailProgress& mail = entry.mail;
  mail.deferral.clear();
  if (verdict.action == Verdict::Action::kShorten && shorten(entry.message)) return false;
  const bool is_accepted = verdict.action == Verdict::Action::kAccepted;
  if (verdict.action != Verdict::Action::kRetry) {
    mail.settled.insert(work.recipients.begin(), work.recipients.end());
    for (const std::string& recipient : verdict.deferred) mail.settled.erase(recipient);
    mail.has_reached_some |= is_accepted;
    if (!is_accepted || verdict.has_refused_recipient) entry.outcome.error = verdict.error;
  }
  if (verdict.action == Verdict::Action::kRetry || !verdict.deferred.empty()) {
    // Mail for a recipient who stays deferred must not fill the queue of the others.
    const bool is_crowded =
        2 * entries_.size() > options_.queue_messages_max || 2 * bytes_ > options_.queue_bytes_max;
    if (options_.clock->monotonic() >= entry.give_up_at || (mail.has_reached_some && is_crowded)) {
      entry.outcome.error = (mail.has_reached_some ? "gave up retrying for some recipients: "
                                                   : "gave up retrying: ") +
                            verdict.error;
      mail.has_reached_some = false;  // So that it counts as failed.
      return true;
    }
    mail.deferral = verdict.error;
    mail.not_before = steady_clock::now() + backoff(options_, ++entry.failures);
  }
  if (mail.has_reached_some && !mail.is_reported) partial_[entry.message.id] = work.entry;
  // Or a restart would repeat it for those who have got it now.
  if (mail.is_reported && is_accepted) hurried_[entry.message.id] = work.entry;
  return std::ranges::all_of(work.target->recipients,
                             [&](const std::string& one) { return mail.settled.contains(one); });
}

void ReceiverQueue::report_early(const EntryPtr& entry) {
  Outcome outcome{true, "still retrying for some recipients"};
  {
    const base::MutexLock lock(mutex_);
    if (is_dropped_) return;
    if (const std::string why = first_deferral(); !why.empty()) outcome.error += ": " + why;
    for (const std::string& recipient : target_->recipients)
      if (!entry->mail.settled.contains(recipient)) outcome.deferred.push_back(recipient);
    entry->mail.is_reported = true;
    partial_.erase(entry->message.id);
    hurried_.erase(entry->message.id);
  }
  if (entry->done) entry->done(outcome);
}

// The entry stays queued while `done` runs, so that offering it again does not repeat it.
void ReceiverQueue::finish(const EntryPtr& entry) {
  Outcome& outcome = entry->outcome;
  outcome.is_delivered = outcome.error.empty() || entry->mail.has_reached_some;
  if (entry->done && !is_dropped_) entry->done(outcome);
  const base::MutexLock lock(mutex_);
  ++(outcome.is_delivered ? status_.delivered : status_.failed);
  if (is_dropped_) return;
  if (!outcome.is_delivered && status_.error.empty()) set_error(outcome.error);
  if (entry->mail.is_reported && !outcome.error.empty() && options_.log)
    options_.log(base::Severity::kWarning, "alert receiver " + status_.name + ", message " +
                                               entry->message.id + ": " + outcome.error);
  if (outcome.is_delivered && needs_expiry(target_->receiver, entry->message.kind))
    for (const Alert& alert : entry->message.alerts) expiring_.add(alert);
  remove(entry);
}

void ReceiverQueue::remove(const EntryPtr& entry) {
  partial_.erase(entry->message.id);
  hurried_.erase(entry->message.id);
  if (std::erase(entries_, entry) > 0) bytes_ -= entry->bytes;
}

void ReceiverQueue::resend(const Target& target) {
  FiringSets::Position position;
  Labels expiring_position;
  std::optional<Verdict> success;
  std::optional<Verdict> failure;
  std::set<std::string> tenants;
  std::set<std::string> deferred_tenants;
  milliseconds pause = options_.resend_interval;
  while (!is_cancelled()) {
    Message batch;
    {
      const base::MutexLock lock(mutex_);
      batch.alerts = firing_.next(position, kResendBatchAlerts);
      if (batch.alerts.empty())
        batch.alerts = expiring_.next(expiring_position, kResendBatchAlerts);
    }
    if (batch.alerts.empty()) break;
    std::map<std::string, Message> by_tenant;
    for (Alert& alert : batch.alerts) by_tenant[alert.tenant].alerts.push_back(std::move(alert));
    for (auto& [tenant, message] : by_tenant) {
      tenants.insert(tenant);
      if (deferred_tenants.contains(tenant)) continue;
      for (const std::string& body : bodies_of(message, target, sender_)) {
        const Verdict verdict = sender_.send(target.receiver, "", body, tenant);
        if (verdict.action == Verdict::Action::kRetry) deferred_tenants.insert(tenant);
        pause = std::max(pause, verdict.retry_after);
        (verdict.error.empty() ? success : failure) = verdict;
      }
    }
  }
  const base::MutexLock lock(mutex_);
  // Once for the round, so that one tenant's success does not hide another's failure.
  if (success && !is_cancelled()) status_.last_success_ns = options_.clock->wall_ns();
  if (const auto& verdict = failure ? failure : success; verdict && !is_cancelled())
    record(*verdict);
  // One tenant's Retry-After must not let the alerts of the others expire.
  const bool serves_others = tenants.size() > deferred_tenants.size();
  next_resend_ = steady_clock::now() + (serves_others ? options_.resend_interval : pause);
}

// Also sets when its alerts expire, which may take a request.
Bodies ReceiverQueue::bodies_of(Message& message, const Target& target, Sender& sender) const {
  if (needs_expiry(target.receiver, message.kind)) {
    const std::chrono::nanoseconds lifetime = sender.alert_lifetime(target.receiver);
    const std::int64_t expires_ns = options_.clock->wall_ns() + lifetime.count();
    for (Alert& alert : message.alerts) alert.expires_ns = expires_ns;
  }
  return encode({target.receiver, message, target.external_url, options_.clock->wall_ns()});
}

void ReceiverQueue::retry_now() {
  next_attempt_ = steady_clock::now();
  for (const EntryPtr& entry : entries_) {
    entry->mail.not_before = {};
    entry->mail.deferral.clear();
  }
}

std::string ReceiverQueue::first_deferral() const {
  for (const EntryPtr& entry : entries_)
    if (!entry->mail.deferral.empty()) return entry->mail.deferral;
  return "";
}

void ReceiverQueue::record(const Verdict& verdict) {
  const std::int64_t now_ns = options_.clock->wall_ns();
  if (verdict.action == Verdict::Action::kAccepted) {
    status_.last_success_ns = now_ns;
    if (target_->receiver.type == ReceiverType::kTeams)
      teams_posts_.push_back(options_.clock->monotonic());
    if (teams_posts_.size() > kTeamsPostsMax) teams_posts_.pop_front();
  }
  if (!verdict.error.empty()) {
    status_.last_failure_ns = now_ns;
    ++status_.failed_attempts;
  }
  is_gone_ = verdict.action == Verdict::Action::kGone;
  set_error(verdict.error.empty() ? first_deferral() : verdict.error);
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
