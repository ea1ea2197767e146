#include "node/cluster/leader_elections.h"

#include <algorithm>
#include <set>
#include <string>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "platform/base/rare_path.h"

namespace lynxdb::node {
namespace {

using ElectionOutcome = replication::ElectionResult::Outcome;

constexpr std::chrono::milliseconds kElectionInterval{100};
constexpr std::chrono::milliseconds kElectionIdleInterval{500};
constexpr const char* kOverrideElection =
    "`lynxdb cluster recover-partition all --accept-loss` continues with the best log that is left";

// The partitions that have one outcome.
struct PartitionGroup {
  std::size_t partitions = 0;
  std::set<std::string> awaited;
  std::uint64_t missing_events = 0;

  std::string subject() const {
    return partitions == 1 ? "1 partition" : fmt::format("{} partitions", partitions);
  }
  std::string nodes() const { return fmt::format("{}", fmt::join(awaited, ", ")); }
};

std::map<ElectionOutcome, PartitionGroup> group_by_outcome(
    const metadata::State& state,
    const std::map<metadata::PartitionId, replication::ElectionResult>& results) {
  std::map<ElectionOutcome, PartitionGroup> groups;
  for (const auto& [partition, result] : results) {
    PartitionGroup& group = groups[result.outcome];
    ++group.partitions;
    group.missing_events += result.missing_events;
    for (const metadata::NodeId node : result.awaited)
      group.awaited.insert(state.nodes.at(node).name);
  }
  return groups;
}

base::Problem waiting_problem(ElectionOutcome outcome, const PartitionGroup& group) {
  const std::string stalled = "no leader can be chosen for " + group.subject();
  if (outcome == ElectionOutcome::kNeedsReplicas)
    return {.cause = "replicas_awaited",
            .message = fmt::format("{} without {}, which may hold the only intact copy of "
                                   "acknowledged events",
                                   stalled, group.nodes()),
            .advice = fmt::format("start {}; if that is impossible, {}", group.nodes(),
                                  kOverrideElection),
            .remedy = {"recover_partition"}};
  const std::string lost =
      outcome == ElectionOutcome::kLogsAreShort
          ? fmt::format("at least {} acknowledged events are missing from the best usable log",
                        group.missing_events)
          : "every node that acknowledged the newest events has lost its disk";
  return {.cause = "data_loss",
          .message = fmt::format("{}: {}", stalled, lost),
          .advice = fmt::format("check that each node runs on its own, current data_dir; "
                                "otherwise {}",
                                kOverrideElection),
          .remedy = {"recover_partition"}};
}

std::map<metadata::NodeId, std::size_t> partitions_led(const metadata::State& state) {
  std::map<metadata::NodeId, std::size_t> led;
  for (const auto& [id, row] : state.partitions)
    if (row.copies.leader) ++led[*row.copies.leader];
  return led;
}

}  // namespace

replication::LogSummaries reported_logs(const metadata::State& state,
                                        metadata::PartitionId partition,
                                        const ReportsByNode& reports) {
  const metadata::PartitionState& row = state.partitions.at(partition);
  replication::LogSummaries logs;
  for (const metadata::NodeId node : row.copies.replicas) {
    const auto report = reports.find(node);
    if (state.nodes.at(node).fenced || report == reports.end()) continue;
    const auto& replicas = report->second.copies;
    const auto replica =
        std::ranges::find(replicas, partition, &cluster::NodeReport::Copy::partition);
    if (replica == replicas.end() || !replica->at_rest ||
        replica->at_rest->leader_epoch != row.leader_epoch)
      continue;
    logs[node] = {.end = replica->log_end,
                  .known_committed = replica->at_rest->known_committed,
                  .epochs = replication::EpochHistory(replica->at_rest->epochs),
                  .end_in_doubt = report->second.end_in_doubt,
                  .lost_epoch = replica->at_rest->lost_epoch};
  }
  return logs;
}

std::chrono::milliseconds LeaderElections::step() {
  const metadata::StatePtr state = parts_.metadata.state();
  std::vector<metadata::PartitionId> leaderless;
  for (const auto& [id, row] : state->partitions)
    if (!row.copies.leader && !row.copies.replicas.empty()) leaderless.push_back(id);
  if (leaderless.empty() || !parts_.leads()) {
    safe_since_.clear();
    note_waiting(*state, {});
    return kElectionIdleInterval;
  }
  const ReportsByNode reports = parts_.reports();
  auto load = partitions_led(*state);
  Results results;
  metadata::ElectLeaders elected;
  decltype(safe_since_) safe_since;
  for (const metadata::PartitionId id : leaderless) {
    const replication::LogSummaries logs = reported_logs(*state, id, reports);
    const auto& result = results[id] = compare_logs(*state, id, logs, is_overdue(id), load);
    if (result.outcome == ElectionOutcome::kElected) {
      elected.elections.push_back(election_of(*state, id, logs, *result.best));
      ++load[*result.best];
    }
    if (result.outcome != ElectionOutcome::kNeedsReplicas)
      safe_since[id] = safe_since_.try_emplace(id, parts_.clock.monotonic()).first->second;
  }
  safe_since_ = std::move(safe_since);
  propose(*state, std::move(elected), results);
  note_waiting(*state, results);
  return kElectionInterval;
}

bool LeaderElections::is_overdue(metadata::PartitionId partition) const {
  const auto since = safe_since_.find(partition);
  return since != safe_since_.end() && parts_.clock.monotonic() - since->second >= kPatience;
}

// After a failure the next step starts from the newer state.
void LeaderElections::propose(const metadata::State& state, metadata::ElectLeaders elected,
                              const Results& results) {
  if (elected.elections.empty() || !parts_.metadata.propose(std::move(elected))) return;
  const PartitionGroup group = group_by_outcome(state, results).at(ElectionOutcome::kElected);
  base::reached<"election: logs compared">();
  const std::string done = "compared the replicas' logs and chose leaders for " + group.subject();
  if (group.awaited.empty()) return parts_.log(base::Severity::kInfo, done);
  base::reached<"election: without an absent replica">();
  parts_.log(base::Severity::kWarning,
             fmt::format("{}, without {}, which did not return within {} s", done, group.nodes(),
                         kPatience.count()));
}

void LeaderElections::note_waiting(const metadata::State& state, const Results& results) {
  std::vector<base::Problem> problems;
  for (const auto& [outcome, group] : group_by_outcome(state, results)) {
    if (outcome == ElectionOutcome::kElected) continue;
    if (outcome != ElectionOutcome::kPrefersToWait) {
      problems.push_back(waiting_problem(outcome, group));
      continue;
    }
    problems.push_back({.cause = "replicas_awaited",
                        .message = fmt::format("the election for {} waits up to {} s for {}",
                                               group.subject(), kPatience.count(), group.nodes()),
                        .advice = "start " + group.nodes()});
  }
  for (base::Problem& problem : problems) problem.is_cluster_wide = problem.blocks_restart = true;
  const base::MutexLock lock(mutex_);
  problems_ = std::move(problems);
}

std::vector<base::Problem> LeaderElections::problems() const {
  const base::MutexLock lock(mutex_);
  return problems_;
}

}  // namespace lynxdb::node
