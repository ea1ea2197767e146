#include "services/schedules/scheduler.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>

#include "platform/base/units.h"
#include "services/alerting/redaction_record.h"
#include "services/auth/tenant.h"
#include "services/schedules/progress.h"
#include "storage/backup/restore.h"

namespace lynxdb::schedules {
namespace {

constexpr std::chrono::seconds kRunRetryDelay{5};
constexpr std::chrono::minutes kRunRetryTime{15};
constexpr std::chrono::minutes kFullQueueRetryDelay{1};

// What an attempt's worker and receivers tell the scheduler. They may outlive the attempt.
struct AttemptNews {
  base::Mutex mutex;
  std::optional<Result<RunResult>> result GUARDED_BY(mutex);
  std::map<std::string, notify::Outcome> outcomes GUARDED_BY(mutex);

  // Queued copies of its report are no longer sent.
  void withdraw() REQUIRES(mutex) {
    if (result && *result) (*result)->report->is_withdrawn = true;
    result.reset();
  }
};

// A conflict is a write that another node's attempt has overtaken.
bool is_worth_retrying(const Error& error) {
  using enum ErrorCode;
  return std::ranges::contains(std::array{kUnavailable, kOverloaded, kTimeout, kIo, kConflict},
                               error.code) ||
         error.cause == ErrorCause::kPoolFull;
}

}  // namespace

// This node's work on a claimed run. Destroying it cancels the query and the deliveries.
struct Scheduler::Attempt {
  ~Attempt() {
    job->cancellation.cancel();
    const base::MutexLock lock(news->mutex);
    news->withdraw();
  }

  std::string basis;  // The run, definition and rights that its result depends on.
  base::Clock::Monotonic began;
  std::optional<base::Clock::Monotonic> launch_at = began;
  std::shared_ptr<queries::QueryJob> job = std::make_shared<queries::QueryJob>();
  std::shared_ptr<AttemptNews> news = std::make_shared<AttemptNews>();
};

void Scheduler::start() {
  if (parts_.problems != nullptr)
    problem_check_ = parts_.problems->add_scoped([this](std::vector<base::Problem>& out) {
      const base::MutexLock lock(problem_mutex_);
      if (problems_.empty()) return;
      const std::size_t more = problems_.size() - 1;
      out.push_back({.cause = "scheduled_search",
                     .message = problems_.front() +
                                (more == 0 ? "" : fmt::format(" ({} more have problems)", more)),
                     .advice = "`lynxdb saved` shows the runs of each search",
                     .is_cluster_wide = true});
    });
  thread_.start([this] { return step(); });
}

// The last step records what was delivered, so that a clean restart repeats no report.
void Scheduler::stop() {
  if (is_stopping_.exchange(true)) return;
  problem_check_.reset();
  thread_.stop();
  step();
  {
    const base::MutexLock lock(step_mutex_);
    attempts_.clear();
  }
  workers_.stop();
}

// A result from before a delete may hold its events, so the query runs again.
void Scheduler::follow(const metadata::State& state) {
  const alerting::DeletesByStage stages = alerting::deletes_by_stage(state);
  std::set<std::string> deletes = stages.hiding;
  for (const std::string& id : stages.erasing) deletes.insert(id + " erasing");
  if (!std::ranges::includes(deletes_, deletes)) attempts_.clear();
  deletes_ = std::move(deletes);
  const std::uint64_t revision = state.records.revision(metadata::kSavedSearchKind);
  if (std::exchange(revision_, revision) == revision) return;
  searches_.clear();
  for (const metadata::RecordPtr& record : state.records.list(metadata::kSavedSearchKind))
    if (const auto search = read_scheduled(record)) searches_.emplace(search->id, *search);
}

std::chrono::milliseconds Scheduler::step() {
  const base::MutexLock lock(step_mutex_);
  const metadata::StatePtr state = parts_.run.metadata.state();
  follow(*state);
  has_work_ = !searches_.empty() || !state->records.list(kProgressKind).empty();
  const auto is_active = [&] { return parts_.is_in_charge() && !backup::is_expiry_paused(*state); };
  for (auto at = attempts_.begin(); at != attempts_.end();)
    at = is_active() && searches_.contains(at->first) ? std::next(at) : attempts_.erase(at);
  std::vector<std::string> problems;
  for (const auto& [id, search] : searches_) {
    if (!is_active()) break;
    if (!is_stopping_ || attempts_.contains(id)) advance(search);
    // A team sees its own problems, which say nothing about the health of the server.
    if (!search.audience.empty()) continue;
    if (const std::string problem = problem_of(search); !problem.empty())
      problems.push_back(fmt::format("the scheduled search '{}' {}", search.name, problem));
  }
  for (const metadata::RecordPtr& record : state->records.list(kProgressKind))
    if (!searches_.contains(record->name) && !is_stopping_ && is_active())
      (void)change_records(parts_.run.metadata,
                           {{metadata::RecordChange::Action::kDelete, *record, record->revision}});
  const base::MutexLock problem_lock(problem_mutex_);
  problems_ = std::move(problems);
  return std::chrono::milliseconds(attempts_.empty() ? 1000 : 100);
}

// If a commit fails, the next step reads the progress again.
void Scheduler::advance(const ScheduledSearch& search) {
  metadata::MetadataStore& store = parts_.run.metadata;
  const Result<RunRights> rights = check(search);
  const std::int64_t now_ns = parts_.clock.wall_ns();
  Progress progress(store.state()->records, search.id, search.audience);
  if (!rights || !progress.value.has_running()) {
    attempts_.erase(search.id);
    if (rights && !is_stopping_ && progress.claim(search, now_ns) && progress.commit(store))
      advance(search);
    return;
  }
  const SearchRun run{search, *rights, progress.value.running().tick_ns()};
  const std::string basis =
      fmt::format("{} {} {}", run.id(), search.record->revision, rights->reads);
  std::shared_ptr<Attempt>& attempt = attempts_[search.id];
  if (attempt == nullptr || attempt->basis != basis)
    attempt = std::make_shared<Attempt>(basis, parts_.clock.monotonic());
  const std::string before = progress.value.SerializeAsString();
  // By then the store has forgotten its batch ids.
  const std::int64_t limit_ns =
      std::clamp(parts_.run.ingester.limits().dedup_window.count(), kLateMaxNs / 24, kLateMaxNs);
  const bool is_overdue = now_ns - progress.value.running().started_ns() > limit_ns;
  if (is_overdue) progress.fail("it did not finish within " + base::duration_text(limit_ns));
  if (is_overdue || settle(run, *attempt, progress))
    progress.finish();
  else if (attempt->launch_at && parts_.clock.monotonic() >= *attempt->launch_at)
    launch(run, *attempt);
  if (progress.value.SerializeAsString() != before) (void)progress.commit(store);
}

void Scheduler::launch(const SearchRun& run, Attempt& attempt) {
  if (is_stopping_) return;
  attempt.launch_at.reset();
  workers_.try_submit(auth::tenant_of({.rule_audience = run.search.audience}),
                      [this, run, job = attempt.job, news = attempt.news] {
                        Result<RunResult> result = execute(parts_.run, run, job);
                        const base::MutexLock lock(news->mutex);
                        news->result = std::move(result);
                      });
}

bool Scheduler::settle(const SearchRun& run, Attempt& attempt, Progress& progress) const {
  AttemptNews& news = *attempt.news;
  const base::MutexLock lock(news.mutex);
  if (!news.result) return false;
  const base::Clock::Monotonic now = parts_.clock.monotonic();
  if (!*news.result) {
    const Error error = news.result->error();
    if (!is_worth_retrying(error) || now - attempt.began > kRunRetryTime) {
      progress.fail(error.one_line());
      return true;
    }
    news.withdraw();
    attempt.launch_at = now + kRunRetryDelay;
    return false;
  }
  wire::Run& running = *progress.value.mutable_running();
  running.set_rows((*news.result)->rows);
  bool is_settled = true;
  for (const std::string& name : run.search.schedule.notify) {
    if (std::ranges::contains(running.settled(), name)) continue;
    if (const auto told = news.outcomes.find(name); told != news.outcomes.end()) {
      running.add_settled(name);
      if (!told->second.error.empty())
        progress.fail(fmt::format("receiver '{}': {}", name, told->second.error));
      continue;
    }
    is_settled = false;
    const auto done = [shared = attempt.news, name](const notify::Outcome& outcome) {
      const base::MutexLock done_lock(shared->mutex);
      shared->outcomes[name] = outcome;
    };
    // Results wait in memory only while the receivers' queues, which are bounded, hold them too.
    if (!offer(run, **news.result, progress, name, done)) {
      news.withdraw();
      attempt.launch_at = now + kFullQueueRetryDelay;
      break;
    }
  }
  return is_settled;
}

// At every step, because the dispatcher may drop its queues. It ignores an id that it has.
Result<> Scheduler::offer(const SearchRun& run, const RunResult& result, const Progress& progress,
                          const std::string& name, notify::Done done) const {
  notify::Dispatcher& dispatcher = parts_.dispatcher;
  const std::string receiver = TRY(dispatcher.resolve(run.search.audience, name));
  const std::int64_t now_ns = parts_.clock.wall_ns();
  if (run.search.cron->next(progress.cursor(run.search, now_ns)) <= now_ns)
    dispatcher.hurry(receiver, run.id());
  return dispatcher.send(
      receiver,
      {.id = run.id(),
       .rule = run.search.name,
       .kind = notify::Kind::kReport,
       .link = result.link.empty() ? "" : dispatcher.external_url() + result.link,
       .created_ns = progress.value.running().started_ns(),
       .report = result.report},
      std::move(done));
}

Result<> Scheduler::forget_results() {
  const base::MutexLock lock(step_mutex_);
  const metadata::StatePtr state = parts_.run.metadata.state();
  follow(*state);
  if (alerting::deletes_by_stage(*state).erasing.empty()) return {};
  for (const metadata::RecordPtr& record : state->records.list(kProgressKind)) {
    Progress progress(state->records, record->name, record->audience);
    if (progress.value.last().error().empty() && progress.value.running().error().empty()) continue;
    if (progress.value.has_last()) progress.value.mutable_last()->clear_error();
    if (progress.value.has_running()) progress.value.mutable_running()->clear_error();
    TRY(progress.commit(parts_.run.metadata));
  }
  return {};
}

}  // namespace lynxdb::schedules
