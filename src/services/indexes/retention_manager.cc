#include "services/indexes/retention_manager.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

#include "consensus/metadata/safety_records.h"
#include "platform/retention/lowerings.h"
#include "services/catalog/kinds/index.h"

namespace lynxdb::indexes {
namespace {

using retention::kHistoryKind;
using retention::kHistoryName;

constexpr const char* kRestoreKind = "_restore";
constexpr std::size_t kUnauditedMax = 1000;

// A final drop stays due until its segments are gone.
std::int64_t next_due_ns(const Snapshot& snapshot) {
  constexpr std::int64_t kRecheckNs = 5'000'000'000;
  std::int64_t due_ns = std::numeric_limits<std::int64_t>::max();
  if (!snapshot.history.holds.empty()) due_ns = snapshot.history.holds.front().until_ns;
  for (const metadata::IndexDrop& drop : snapshot.drops) due_ns = std::min(due_ns, drop.until_ns);
  return due_ns > snapshot.trusted_ns ? due_ns : snapshot.trusted_ns + kRecheckNs;
}

}  // namespace

RetentionManager::RetentionManager(Options options)
    : options_(std::move(options)),
      clock_(options_.clock, options_.knows_time, options_.last_run_ns),
      own_(options_.rules),
      has_period_(options_.has_period),
      grace_(options_.grace) {}

void RetentionManager::mark_new_store() {
  const base::MutexLock lock(mutex_);
  unstored_.latest = own_;
  derived_version_.reset();
}

void RetentionManager::start() {
  record();
  if (const std::string rules = own_text(); rules != rules_text(options_.rules))
    options_.log(base::Severity::kInfo,
                 "keeping stored limits that the configuration omits: retention is " + rules +
                     (snapshot().wanted.is_paused ? " once the restore is finished" : ""));
  thread_.start([this] {
    if (is_due()) record();
    return std::chrono::seconds(1);
  });
}

void RetentionManager::configure(retention::Rules rules, std::chrono::nanoseconds grace,
                                 bool has_period) {
  {
    const base::MutexLock lock(mutex_);
    grace_ = grace;
    if (rules == own_ && has_period == has_period_) return;
    has_period_ = has_period;
    own_ = std::move(rules);
    derived_version_.reset();
  }
  record();
}

std::string RetentionManager::own_text() {
  const base::MutexLock lock(mutex_);
  refresh();
  return rules_text(derived_.wanted.nodes.at(options_.node_name));
}

bool RetentionManager::set_reported(const std::map<std::string, std::string>& texts) {
  retention::RulesByNode reported;
  for (const auto& [name, text] : texts)
    if (auto rules = retention::parse_rules(text)) reported[name] = *std::move(rules);
  const base::MutexLock lock(mutex_);
  if (reported != reported_) derived_version_.reset();
  reported_ = std::move(reported);
  return reported_.size() == texts.size();
}

metadata::StatePtr RetentionManager::refresh() {
  metadata::StatePtr state = options_.metadata.state();
  if (derived_version_ == state->version) return state;
  const metadata::Records& records = state->records;
  std::vector<std::uint64_t> key{records.revision(catalog::kIndexKind.name),
                                 records.revision(kHistoryKind),
                                 records.revision(kRestoreKind),
                                 records.revision(metadata::kDropsKind),
                                 state->nodes.size(),
                                 state->next_node_id.value()};
  if (derived_.key.empty() || derived_.key.front() != key.front()) {
    derived_.wanted.definitions = catalog::index_rules(records);
    derived_.wanted.minimums = catalog::immutable_periods(records);
  }
  if (!derived_version_ || key != derived_.key) derive(*state);
  derived_.key = std::move(key);
  derived_version_ = state->version;
  return state;
}

void RetentionManager::derive(const metadata::State& state) {
  derived_.history = unstored_;
  derived_.fault.reset();
  const metadata::RecordPtr record = state.records.find(kHistoryKind, kHistoryName);
  if (record != nullptr) {
    auto history = retention::decode_history(record->body);
    if (!history)
      derived_.fault = unreadable_record(*record, "nothing expires and limits cannot be changed");
    derived_.history = history ? *std::move(history) : retention::History{};
  }
  retention::Wanted& wanted = derived_.wanted;
  wanted.is_paused = state.records.find(kRestoreKind, "paused") != nullptr;
  // A node that is down keeps its say until it is removed from the cluster.
  wanted.nodes = derived_.history.nodes;
  for (const auto& [name, rules] : reported_)
    if (record == nullptr || !wanted.nodes.contains(name)) wanted.nodes[name] = rules;
  std::erase_if(wanted.nodes, [&](const auto& node) { return !find_node(state, node.first); });
  retention::Rules own = with_stored(own_, has_period_, derived_.history);
  // In a new cluster, another node's shorter period is not yet one that the store has had.
  if (unstored_.latest.all.count() != 0 && !derived_.history.nodes.contains(options_.node_name))
    own.all = retention::more_generous(own.all, own_.all);
  wanted.nodes[options_.node_name] = std::move(own);

  retention::Policy policy = policy_of(derived_.history, wanted);
  // A node may report longer retention than it has been able to record.
  for (const auto& [name, rules] : reported_)
    policy.enforced = longest(policy.enforced, with_overrides(rules, wanted.definitions));
  derived_.policy = std::make_shared<const retention::Policy>(std::move(policy));
  derived_.disagreement = disagreement_text(wanted);
  due_ns_ = 0;
}

retention::PolicyPtr RetentionManager::policy() {
  const base::MutexLock lock(mutex_);
  refresh();
  return derived_.policy;
}

retention::Now RetentionManager::now() {
  // Asked first, so that the answer covers the reading.
  const bool is_known = options_.knows_time();
  const ClockReading reading = clock_.read(*state());
  return {reading.wall_ns, reading.time.trusted_ns, is_known && !reading.fault};
}

std::optional<JumpNotice> RetentionManager::clock_jump() {
  const base::MutexLock lock(mutex_);
  return jump_;
}

std::vector<Error> RetentionManager::unreadable_records() {
  const metadata::StatePtr current = state();
  std::vector<Error> errors = metadata::unreadable_records(*current);
  if (auto fault = clock_.read(*current).fault) errors.push_back(*std::move(fault));
  const base::MutexLock lock(mutex_);
  refresh();
  if (derived_.fault) errors.push_back(*derived_.fault);
  return errors;
}

std::string RetentionManager::disagreement() {
  const base::MutexLock lock(mutex_);
  refresh();
  return derived_.disagreement;
}

std::vector<std::string> RetentionManager::warnings() {
  const base::MutexLock lock(mutex_);
  refresh();
  std::vector<std::string> warnings{derived_.disagreement, grace_text(derived_.history), failure_};
  // Otherwise it is reported as a problem.
  if (jump_ && !jump_->needs_attention) warnings.push_back(jump_->message + "; " + jump_->advice);
  std::erase(warnings, "");
  return warnings;
}

// Whatever running time is not recorded before a crash looks like a jump afterwards.
bool RetentionManager::is_time_due(const ClockReading& reading) const {
  constexpr std::chrono::seconds kInterval{60};
  constexpr std::chrono::seconds kIntervalAfterJump{2};
  if (!reading.age) return true;
  if (!options_.leads()) return false;
  if (reading.time.has_jump()) return *reading.age >= kIntervalAfterJump;
  const std::chrono::nanoseconds step(reading.time.trusted_ns - reading.expected.trusted_ns);
  return *reading.age + step >= kInterval || *reading.age >= kInterval;
}

bool RetentionManager::is_due() {
  const metadata::StatePtr current = state();
  const ClockReading reading = clock_.read(*current);
  if (is_time_due(reading) || is_news(reading.expected, reading.time)) return true;
  const base::MutexLock lock(mutex_);
  refresh();
  if (reading.time.has_jump() || jump_) return true;  // Keeps the notice current.
  return due_ns_ <= reading.wall_ns;
}

Snapshot RetentionManager::stored_snapshot() {
  Snapshot snapshot;
  {
    const base::MutexLock lock(mutex_);
    snapshot.state = refresh();
    snapshot.wanted = derived_.wanted;
    snapshot.history = derived_.history;
    snapshot.fault = derived_.fault;
    snapshot.grace = grace_;
  }
  const bool is_known = options_.knows_time();
  const ClockReading reading = clock_.read(*snapshot.state);
  snapshot.now_ns = reading.wall_ns;
  snapshot.expected_time = reading.expected;
  snapshot.set_time(reading.time, is_known && !reading.fault);
  snapshot.is_time_due = is_time_due(reading);
  if (reading.fault) snapshot.fault = reading.fault;
  snapshot.visible = visible_.of(snapshot.state);
  if (auto drops = index_drops(*snapshot.state))
    snapshot.drops = *std::move(drops);
  else
    snapshot.fault = std::move(drops).error();
  return snapshot;
}

void RetentionManager::settle_time(Snapshot& snapshot) const {
  // A store that began with a wrong clock, and has nothing to lose, need not remember it.
  const bool starts_over = snapshot.time.ahead_ns < 0 && !has_events_();
  snapshot.set_time(starts_over ? retention::TrustedTime{.trusted_ns = snapshot.now_ns}
                                : accept_due_jump(snapshot.time, snapshot.grace));
}

Snapshot RetentionManager::snapshot() {
  Snapshot snapshot = stored_snapshot();
  snapshot.advance();
  return snapshot;
}

Result<> RetentionManager::change(const std::function<Result<>(Snapshot&)>& edit) {
  constexpr int kAttemptsMax = 20;
  const base::MutexLock lock(write_mutex_);
  for (int attempt = 1;; ++attempt) {
    if (!options_.knows_time())
      return Error{ErrorCode::kUnavailable, "the nodes do not agree on the time",
                   "check `lynxdb cluster status`, then retry"};
    const Snapshot before = stored_snapshot();
    if (before.fault) return *before.fault;
    Snapshot after = before;
    settle_time(after);
    after.advance();
    TRY(edit(after));
    Result<> stored = store(before, after);
    if (stored) report_changes(before, after);
    if (stored || stored.error().code != ErrorCode::kConflict || attempt == kAttemptsMax)
      return stored;
    options_.metadata.wait_beyond(before.state->version, std::chrono::milliseconds(100));
  }
}

Result<> RetentionManager::store(const Snapshot& before, Snapshot& after) {
  const metadata::State& state = *before.state;
  std::vector<metadata::RecordChange> changes = after.definitions;
  if (after.is_time_due || is_news(after.expected_time, after.time)) {
    std::ranges::move(put_trusted_time(state, after.time), std::back_inserter(changes));
    std::ranges::move(adjust_deadlines(after), std::back_inserter(changes));
  }
  if (after.drops != before.drops) changes.push_back(put_drops(state, after.drops));
  const metadata::RecordPtr record = state.records.find(kHistoryKind, kHistoryName);
  if (record == nullptr || after.history != before.history)
    changes.push_back({.record = {.kind = kHistoryKind,
                                  .name = kHistoryName,
                                  .body = encode_history(after.history)},
                       .expected = record == nullptr ? 0 : record->revision});
  if (!changes.empty()) clock_.read(*TRY(change_records(options_.metadata, std::move(changes))));
  return {};
}

void RetentionManager::record() {
  // Other nodes would remove the entry of a node that has not registered yet.
  const std::string& name = options_.node_name;
  if (!options_.knows_time() || (!name.empty() && !find_node(*options_.metadata.state(), name)))
    return;
  std::int64_t due_ns = std::numeric_limits<std::int64_t>::max();
  {
    const base::MutexLock lock(mutex_);
    refresh();
    due_ns_ = due_ns;  // A concurrent change lowers it again.
  }
  std::optional<JumpNotice> jump;
  const Result<> done = change([&](const Snapshot& snapshot) {
    due_ns = next_due_ns(snapshot);
    jump = jump_notice(snapshot, has_events_());
    return Result<>();
  });
  {
    const base::MutexLock lock(mutex_);
    due_ns_ = done ? std::min(due_ns_, due_ns) : 0;
    jump_ = std::move(jump);
    failure_ = done ? ""
                    : "cannot record the retention settings, so no limit is lowered: " +
                          done.error().message;
  }
  log_new_warnings();
}

void RetentionManager::log_new_warnings() {
  std::vector<std::string> current = warnings();
  if (const auto jump = clock_jump(); jump && jump->needs_attention)
    current.push_back(jump->message + "; " + jump->advice);
  std::vector<std::string> known;
  {
    const base::MutexLock lock(mutex_);
    known = std::exchange(logged_, current);
  }
  for (const std::string& warning : current)
    if (std::ranges::find(known, warning) == known.end())
      options_.log(base::Severity::kWarning, warning);
}

void RetentionManager::report_changes(const Snapshot& before, const Snapshot& after) {
  if (before.time.has_jump() && before.time.trusted_ns != after.time.trusted_ns)
    report("accepted a clock jump from " + time_text(before.time.trusted_ns) + " to " +
               time_text(after.time.trusted_ns),
           {{"action", "clock_accepted"},
            {"before", time_text(before.time.trusted_ns)},
            {"after", time_text(after.time.trusted_ns)}});
  const std::string from = rules_text(before.history.latest);
  const std::string to = rules_text(after.history.latest);
  if (!before.history.nodes.empty() && from != to)
    report(after.wanted.is_paused ? "nothing expires until `lynxdb restore --finish`"
                                  : "retention changed from " + from + " to " + to,
           {{"action", "retention"}, {"before", from}, {"after", to}});
  const retention::Rules enforced = after.policy().enforced;
  if (!covers(enforced, before.policy().enforced))
    report("a grace period has ended: retention is now " + rules_text(enforced),
           {{"action", "grace_end"}, {"after", rules_text(enforced)}});

  const auto lacks = [](const metadata::IndexDrops& drops, const metadata::IndexDrop& drop) {
    return std::ranges::none_of(drops, [&](const metadata::IndexDrop& other) {
      return other.below == drop.below && other.index == drop.index;
    });
  };
  for (std::size_t i = 0; i < after.drops.size(); ++i) {
    if (!lacks(before.drops, after.drops[i])) continue;
    const metadata::Loss loss = after.loss_of_drop(i);
    report("dropped " + loss_text(loss) + ", to be deleted at " + time_text(loss.at_ns),
           {{"action", "drop"}, {"target", loss.index}, {"events", std::to_string(loss.events)}});
  }
  const metadata::DropFilter still_dropped(after.drops);
  for (std::size_t i = 0; i < before.drops.size(); ++i) {
    if (!lacks(after.drops, before.drops[i])) continue;
    const auto segments = dropped_segments(*before.state, before.drops, i);
    if (segments.empty() || still_dropped.hides(*segments.front())) continue;
    const metadata::Loss loss = before.loss_of_drop(i);
    report("restored " + loss_text(loss),
           {{"action", "undrop"}, {"target", loss.index}, {"events", std::to_string(loss.events)}});
  }
}

void RetentionManager::note_deletion(const metadata::Loss& loss, std::uint64_t segments) {
  const std::string reason(loss.reason);
  report("deleted " + loss_text(loss) + " (" + reason + "), from " + time_text(loss.first_ns) +
             " to " + time_text(loss.last_ns) + ": " + std::to_string(loss.bytes) + " bytes in " +
             std::to_string(segments) + (segments == 1 ? " segment" : " segments"),
         {{"action", "delete"},
          {"target", loss.index},
          {"reason", reason},
          {"events", std::to_string(loss.events)},
          {"bytes", std::to_string(loss.bytes)},
          {"first_event", time_text(loss.first_ns)},
          {"last_event", time_text(loss.last_ns)}});
}

void RetentionManager::report(std::string_view message, AuditFields fields) {
  options_.log(base::Severity::kInfo, message);
  const base::MutexLock lock(audit_mutex_);
  if (audit_) return audit_(fields);
  if (unaudited_.size() < kUnauditedMax) unaudited_.push_back(std::move(fields));
}

void RetentionManager::set_audit(Audit audit) {
  const base::MutexLock lock(audit_mutex_);
  audit_ = std::move(audit);
  if (!audit_) return;
  for (const AuditFields& fields : std::exchange(unaudited_, {})) audit_(fields);
}

}  // namespace lynxdb::indexes
