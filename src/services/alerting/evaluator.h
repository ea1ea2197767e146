// Evaluates the alert rules, commits their states and hands their messages over for delivery.
// Every node has one. Only that of the unfenced query node with the lowest id is active; the others
// follow the committed states.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/fair_pool.h"
#include "platform/base/periodic_thread.h"
#include "services/alerting/redaction_record.h"
#include "services/alerting/rule_reader.h"
#include "services/alerting/rule_table.h"
#include "services/auth/audit_log.h"
#include "services/notify/dispatcher.h"

namespace lynxdb::alerting {

// Since the process started.
struct EvaluatorCounters {
  std::uint64_t evaluations = 0;
  std::uint64_t failures = 0;
  std::uint64_t missed_ticks = 0;
  std::uint64_t skipped_samples = 0;
  std::uint64_t replays = 0;
  std::uint64_t commits = 0;
  std::chrono::nanoseconds evaluation_time{0};
};

struct EvaluatorStatus {
  const RuleTable& table;
  const notify::Dispatcher& dispatcher;
  EvaluatorCounters counters{};
  std::string evaluator{};  // The node's name, or empty if none qualifies.
  bool is_active = false;
  std::string problem{};  // What keeps all rules from running or sending.
  std::int64_t now_ns = 0;
  bool needs_receivers = true;  // False on a node that can never evaluate.
};

// Thread-safe.
class Evaluator {
 public:
  struct Parts {
    metadata::MetadataStore& metadata;
    queries::QueryService& queries;
    notify::Dispatcher& dispatcher;
    ingest::EventSink& sink;
    std::shared_ptr<auth::AuditLog> audit;
    const base::Clock& clock;
    std::string node_name;
    std::function<bool()> catch_up;  // Empty on a single server.
    base::Log log;
    std::function<bool()> has_schedules{};  // The same node runs them, even without rules.
    // See RuleTable::follow_keys().
    std::function<auth::GroupRulesPtr()> group_rules = [] { return auth::GroupRulesPtr(); };
  };

  explicit Evaluator(Parts parts);
  ~Evaluator();

  // Calls step() regularly. Once, after the query service is fully configured.
  void start();
  // Follows the role, commits what has changed, and queues the evaluations and deliveries that are
  // due. Returns the time until the next step. For one thread at a time.
  std::chrono::milliseconds step() EXCLUDES(mutex_);
  // Whether the work that step() queued is done.
  bool is_idle() const EXCLUDES(mutex_);
  bool is_active() const { return is_active_; }

  // Calls `read` with the lock held, after loading the newest stored states.
  // With `may_block` it also loads changed rules, and in a cluster returns only once the alerts
  // that `read` saw are committed (or after a second), so that no other node contradicts the
  // answer.
  void inspect(bool may_block, const std::function<void(const EvaluatorStatus&)>& read)
      EXCLUDES(mutex_);
  RuleReader& reader() { return reader_; }
  // False for a node that was paused or cut off, until it has checked what others did meanwhile.
  bool may_send() const {
    return !parts_.catch_up || parts_.clock.monotonic() < send_until_.load();
  }

  // Succeeds once this node will send nothing that quotes the events of the deletes being erased,
  // and no stored state does. Errors: kUnavailable, saying what is left to do.
  Result<> check_redacted() const EXCLUDES(mutex_);

  // Also stops the dispatcher, whose callbacks come here. Idempotent.
  void stop() EXCLUDES(mutex_);

 private:
  using Steady = std::chrono::steady_clock;
  struct Workers;
  struct Recording;
  // A slot as it was when its work was queued.
  struct Job {
    RuleSlotPtr slot;
    RulePtr rule;
    std::uint64_t generation = 0;
    std::uint64_t offer_epoch = 0;
    Result<std::string> reads{""};
    Steady::time_point queued = Steady::now();
  };

  // The deletes that this node has acted on since it became the evaluator.
  struct SeenDeletes {
    DeleteIds hiding{};
    DeleteIds redacted{};  // Or being redacted.
    std::uint64_t revision = 0;
    std::uint64_t record_revision = 0;  // See redaction_record.h.
    std::string record_error{};
    Steady::time_point began{};
  };

  // evaluator.cc: the coordinating thread.
  std::string chosen_node(const metadata::State& state) const;
  // Sees what the job's rule may read.
  Result<alerts::Runner> runner_for(const Job& job, const RuleReader::View& view,
                                    std::chrono::milliseconds timeout) const;
  bool update_role() EXCLUDES(mutex_);
  bool commit() EXCLUDES(mutex_);
  void end_round() REQUIRES(mutex_);
  void await_commit() REQUIRES(mutex_);
  void write_history(const RuleSlot& slot, const alerts::HistoryEntry& entry) REQUIRES(mutex_);
  void find_backlogged_tenants() REQUIRES(mutex_);
  void send_heartbeat() REQUIRES(mutex_);
  void submit(base::FairPool& queue, const RuleSlotPtr& slot, std::function<void(const Job&)> work)
      REQUIRES(mutex_);
  EvaluatorStatus status() const REQUIRES(mutex_);

  // evaluator_ticks.cc
  void schedule(const RuleSlotPtr& slot) REQUIRES(mutex_);
  void evaluate(const Job& job, bool is_slow) EXCLUDES(mutex_);
  Result<> try_evaluate(const Job& job, bool is_slow) EXCLUDES(mutex_);
  void apply(RuleSlot& slot, std::int64_t tick_ns, TickResult result) REQUIRES(mutex_);
  void fail(RuleSlot& slot, const Error& error) REQUIRES(mutex_);
  void replay(const Job& job, const std::vector<alerts::TimeRange>& ranges) EXCLUDES(mutex_);

  // evaluator_recording.cc
  void schedule_recording(const RuleSlotPtr& slot) REQUIRES(mutex_);
  void record(const Job& job) EXCLUDES(mutex_);
  Result<> prepare_recording(const Job& job, Recording& attempt) EXCLUDES(mutex_);
  Result<> send_recording(const Job& job, Recording& attempt) EXCLUDES(mutex_);
  void end_series(const Job& job) EXCLUDES(mutex_);

  // evaluator_delivery.cc
  void offer_notices(const RuleSlotPtr& slot) REQUIRES(mutex_);
  void deliver(const Job& job, const alerts::Notice& notice, notify::Message message)
      EXCLUDES(mutex_);
  void finish_delivery(RuleSlot& slot, const std::string& id, const notify::Outcome& outcome)
      REQUIRES(mutex_);

  // evaluator_redaction.cc
  void follow_deletes(const metadata::State& state, bool has_taken_over) REQUIRES(mutex_);
  // True while the slot has to wait for its redaction.
  bool schedule_redaction(const RuleSlotPtr& slot) REQUIRES(mutex_);
  void redact(const Job& job, const std::set<alerts::Evidence>& wanted) EXCLUDES(mutex_);
  void record_redaction() EXCLUDES(mutex_);

  const Parts parts_;
  RuleReader reader_;
  std::atomic<Steady::time_point> send_until_{};
  mutable base::Mutex mutex_;
  RuleTable table_ GUARDED_BY(mutex_);
  EvaluatorCounters counters_ GUARDED_BY(mutex_);
  SeenDeletes deletes_ GUARDED_BY(mutex_);
  std::string evaluator_ GUARDED_BY(mutex_);
  std::string commit_error_ GUARDED_BY(mutex_);
  // Restricted tenants with more rules than their threads can run. Theirs take turns with queries.
  std::set<std::string> backlogged_ GUARDED_BY(mutex_);
  std::atomic<bool> is_active_{false};         // Changed only under the mutex.
  bool is_paused_ GUARDED_BY(mutex_) = false;  // After a restore.
  bool is_query_node_ GUARDED_BY(mutex_) = true;
  bool is_stopped_ GUARDED_BY(mutex_) = false;
  std::size_t jobs_ GUARDED_BY(mutex_) = 0;
  // Calls of commit(), including those that found nothing to store.
  std::uint64_t rounds_begun_ GUARDED_BY(mutex_) = 0;
  std::uint64_t rounds_ended_ GUARDED_BY(mutex_) = 0;
  base::CondVar round_ended_;
  std::uint64_t evaluations_at_heartbeat_ GUARDED_BY(mutex_) = 0;
  // These belong to the coordinating thread. The workers start when there is first a rule to run.
  Steady::time_point quorum_seen_ = Steady::time_point() - std::chrono::hours(1);  // Never.
  std::unique_ptr<auth::AuditLog> history_;  // Outlives stop(): the sink may still call it.
  std::unique_ptr<Workers> workers_;
  base::PeriodicThread thread_;
};

// Separate queues, so that slow rules, replays and samples delay no quick rule. Each
// tenant has a fair share of each.
struct Evaluator::Workers {
  static constexpr std::size_t kWaitingMax = SIZE_MAX;  // The slots limit their own jobs.

  base::FairPool quick{2, kWaitingMax};
  base::FairPool slow{2, kWaitingMax};
  base::FairPool replays{1, kWaitingMax};
  base::FairPool redactions{2, kWaitingMax};
  base::FairPool deliveries{1, kWaitingMax};
  base::FairPool recordings{4, kWaitingMax};
};

}  // namespace lynxdb::alerting
