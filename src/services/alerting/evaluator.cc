#include "services/alerting/evaluator.h"

#include <algorithm>
#include <utility>

#include "services/alerting/alert_report.h"
#include "services/alerts/test_report.h"
#include "services/auth/tenant.h"
#include "storage/backup/restore.h"

namespace lynxdb::alerting {
namespace {

constexpr std::chrono::milliseconds kEvaluatorStep{100};
constexpr std::chrono::milliseconds kEvaluatorIdleStep{500};
constexpr std::chrono::seconds kQuorumCheckInterval{1};
constexpr std::chrono::seconds kSendingLease{3};
constexpr std::chrono::seconds kQuorumPatience{10};
constexpr std::chrono::seconds kCommitPatience{1};

}  // namespace

Evaluator::Evaluator(Parts parts)
    : parts_(std::move(parts)), reader_(parts_.queries, parts_.audit, parts_.clock) {}

Evaluator::~Evaluator() { stop(); }

void Evaluator::start() {
  thread_.start([this] { return step(); });
}

void Evaluator::stop() {
  {
    const base::MutexLock lock(mutex_);
    if (std::exchange(is_stopped_, true)) return;
  }
  reader_.cancel_all();
  thread_.stop();
  parts_.dispatcher.stop();
  if (workers_ == nullptr) return;
  // Records the last deliveries, so that a clean restart repeats no message.
  if (!parts_.catch_up || parts_.clock.monotonic() - quorum_seen_ < kSendingLease) commit();
  history_->stop(std::chrono::seconds(1));
  workers_.reset();
  reader_.release_view();
}

bool Evaluator::is_idle() const {
  const base::MutexLock lock(mutex_);
  return jobs_ == 0;
}

void Evaluator::inspect(bool may_block, const std::function<void(const EvaluatorStatus&)>& read) {
  const base::MutexLock lock(mutex_);
  const metadata::StatePtr state = parts_.metadata.state();
  if (may_block || table_.has_rules_of(state->records)) table_.sync(state->records);
  table_.follow_keys(*state, parts_.group_rules());
  read(status());
  if (may_block && parts_.catch_up && table_.has_uncommitted_changes()) await_commit();
}

// A round that is already running may have begun before the change.
void Evaluator::await_commit() {
  const std::uint64_t round = rounds_begun_ + 1;
  const Steady::time_point deadline = Steady::now() + kCommitPatience;
  while (is_active_ && !is_stopped_ && rounds_ended_ < round &&
         round_ended_.wait_until(mutex_, deadline)) {
  }
}

void Evaluator::end_round() {
  ++rounds_ended_;
  round_ended_.notify_all();
}

EvaluatorStatus Evaluator::status() const {
  EvaluatorStatus status{table_, parts_.dispatcher, counters_, evaluator_, is_active_};
  status.now_ns = parts_.clock.wall_ns();
  status.needs_receivers = is_query_node_;
  if (table_.slots().empty()) return status;
  if (evaluator_.empty())
    status.problem = "no query node is available to evaluate rules";
  else if (!commit_error_.empty())
    status.problem = "alert states cannot be stored, so no messages are sent: " + commit_error_;
  else if (is_paused_)
    status.problem = "alert delivery is paused until you run `lynxdb restore --finish`";
  return status;
}

std::string Evaluator::chosen_node(const metadata::State& state) const {
  if (!parts_.catch_up) return parts_.node_name;
  for (const auto& [id, node] : state.nodes)
    if (!node.fenced && node.has(metadata::Role::kQuery)) return node.name;
  return {};
}

Result<alerts::Runner> Evaluator::runner_for(const Job& job, const RuleReader::View& view,
                                             std::chrono::milliseconds timeout) const {
  if (!job.reads) return job.reads.error();
  alerts::Runner runner = TRY(reader_.runner(view, job.slot->audience, *job.reads, timeout));
  runner.may_skip_lines = true;
  return runner;
}

std::chrono::milliseconds Evaluator::step() {
  if (!update_role()) {
    reader_.release_view();  // Or it would hold back erasures and garbage collection for ever.
    if (history_ != nullptr) history_->flush();
    return kEvaluatorIdleStep;
  }
  if (workers_ == nullptr) {
    history_ = std::make_unique<auth::AuditLog>(parts_.sink, parts_.clock, parts_.node_name,
                                                parts_.log, auth::kAlertsIndex);
    workers_ = std::make_unique<Workers>();
  }
  const bool is_committed = commit();
  record_redaction();
  bool was_idle = false;
  {
    const base::MutexLock lock(mutex_);
    was_idle = jobs_ == 0;
    find_backlogged_tenants();
    for (const auto& [key, slot] : table_.slots()) {
      table_.follow_roles(*slot, parts_.clock.wall_ns());
      if (schedule_redaction(slot)) continue;
      if (!is_paused_) offer_notices(slot);
      schedule(slot);
    }
    send_heartbeat();
  }
  if (was_idle) reader_.release_view();
  history_->flush();
  return is_committed ? kEvaluatorStep : kEvaluatorIdleStep;
}

// A node that is cut off cannot learn that it was replaced, so it gives up by itself.
bool Evaluator::update_role() {
  const metadata::StatePtr state = parts_.metadata.state();
  const std::string chosen = chosen_node(*state);
  const bool has_rules =
      state->records.revision(alerts::kStateKind) != 0 || !state->records.list("alerts").empty();
  const bool has_work = has_rules || (parts_.has_schedules && parts_.has_schedules());
  const bool is_chosen = has_work && chosen == parts_.node_name;
  if (is_chosen && parts_.clock.monotonic() - quorum_seen_ > kQuorumCheckInterval &&
      (!parts_.catch_up || parts_.catch_up())) {
    quorum_seen_ = parts_.clock.monotonic();
    if (parts_.metadata.state() != state) return update_role();
  }
  const bool is_active = is_chosen && parts_.clock.monotonic() - quorum_seen_ < kQuorumPatience;
  const base::MutexLock lock(mutex_);
  evaluator_ = chosen;
  const metadata::NodeEntry* own = metadata::find_node(*state, parts_.node_name);
  is_query_node_ = own == nullptr || own->has(metadata::Role::kQuery);
  is_paused_ = backup::is_expiry_paused(*state);
  const bool has_new_role = is_active != is_active_;
  if (has_new_role) {
    table_.reset();
    if (!is_active) parts_.dispatcher.drop_all();
    if (parts_.catch_up)
      parts_.log(base::Severity::kInfo, is_active
                                            ? "alerts: this node now evaluates the rules"
                                            : "alerts: this node no longer evaluates the rules");
    commit_error_.clear();
  }
  if (!is_active) commit_error_ = is_chosen ? "the cluster's metadata is unreachable" : "";
  is_active_ = is_active;
  table_.sync(parts_.metadata.state()->records);
  table_.follow_keys(*state, parts_.group_rules());
  if (table_.withdraw_superseded_offers()) parts_.dispatcher.drop_all();
  if (is_active) follow_deletes(*state, has_new_role);
  if (is_active) send_until_ = quorum_seen_ + kSendingLease;
  return is_active;
}

bool Evaluator::commit() {
  RuleTable::Commit batch;
  std::vector<metadata::RecordChange> changes;
  {
    const base::MutexLock lock(mutex_);
    ++rounds_begun_;
    if (is_active_) batch = table_.begin_commit(parts_.metadata.command_bytes_max() / 2);
    if (batch.changes.empty()) {
      commit_error_.clear();
      end_round();
      return true;
    }
    changes = batch.changes;
    // A node that was paused must not store texts that its successor has redacted meanwhile.
    changes.push_back(check_redaction_revision(deletes_.record_revision));
  }
  const Result<metadata::StatePtr> after =
      metadata::change_records(parts_.metadata, std::move(changes));
  const base::MutexLock lock(mutex_);
  for (const auto& [slot, entry] :
       table_.end_commit(std::move(batch), after ? &(*after)->records : nullptr))
    write_history(*slot, entry);
  table_.sync(parts_.metadata.state()->records);
  ++counters_.commits;
  end_round();
  // A conflict only means that another node was faster.
  commit_error_ = after || after.error().code == ErrorCode::kConflict ? "" : after.error().message;
  return after.has_value();
}

void Evaluator::write_history(const RuleSlot& slot, const alerts::HistoryEntry& entry) {
  std::string labels;
  event::JsonWriter out(labels);
  if (!entry.labels.empty()) alerts::write_labels(out, entry.labels);
  history_->add(
      {.fields = {{"group", slot.rule->group},
                  {"rule", slot.rule->name},
                  {"audience", slot.audience},
                  {"event", std::string(entry.event)},
                  {"labels", labels},
                  {"value", entry.value},
                  {"receiver", entry.receiver},
                  {"message_id", entry.message_id},
                  {"detail", entry.detail},
                  {"reads", entry.reads.empty() ? std::string(slot.state_reads()) : entry.reads}}});
}

void Evaluator::find_backlogged_tenants() {
  const std::int64_t now_ns = parts_.clock.wall_ns();
  backlogged_.clear();
  for (const auto& [key, slot] : table_.slots())
    if (slot->is_backlogged(now_ns))
      backlogged_.insert(auth::tenant_of({.rule_audience = slot->audience}));
  backlogged_.erase("");  // On a server without teams, rules always come before queries.
}

// The outside monitor hears nothing while rules stall or their states cannot be stored.
void Evaluator::send_heartbeat() {
  if (counters_.evaluations == evaluations_at_heartbeat_) return;
  const EvaluatorStatus now = status();
  if (!now.problem.empty() || std::ranges::any_of(table_.slots(), [&](const auto& entry) {
        return (is_stalled(now, *entry.second) && !entry.second->rule->is_recording()) ||
               !entry.second->commit_error.empty();
      }))
    return;
  evaluations_at_heartbeat_ = counters_.evaluations;
  parts_.dispatcher.heartbeat();
}

void Evaluator::submit(base::FairPool& queue, const RuleSlotPtr& slot,
                       std::function<void(const Job&)> work) {
  ++jobs_;
  const std::string tenant = auth::tenant_of({.rule_audience = slot->audience});
  LYNXDB_CHECK(queue.try_submit(
      tenant, [this, job = Job{slot, slot->rule, slot->generation, slot->offer_epoch, slot->reads},
               work = std::move(work)] {
        work(job);
        const base::MutexLock lock(mutex_);
        --jobs_;
      }));
}

}  // namespace lynxdb::alerting
