#include "consensus/replication/election.h"

#include <algorithm>
#include <tuple>

namespace lynxdb::replication {
namespace {

using ElectionOutcome = ElectionResult::Outcome;
using NodeLoads = std::map<NodeId, std::size_t>;

bool is_witness(const metadata::Replication& copies, NodeId node) {
  return std::ranges::count(copies.elr, node) + std::ranges::count(copies.restarted, node) > 0;
}

// Its log continues a history that an earlier election abandoned.
bool has_forked(const metadata::Replication& copies, NodeId node, const LogSummary& log) {
  const auto fork = copies.forks.find(node);
  return fork != copies.forks.end() && log.epochs.newest() < fork->second.leader_epoch &&
         std::max(log.end, log.known_committed) > fork->second.offset;
}

// It has lost committed records, and no election since then has left them behind.
bool has_lost_records(const metadata::Replication& copies, NodeId node, const LogSummary& log) {
  const auto fork = copies.forks.find(node);
  return log.lost_epoch.epoch != 0 &&
         (fork == copies.forks.end() || fork->second.leader_epoch <= log.lost_epoch.epoch);
}

// Where `log` ends without the records that a later leader replaced, according to the replicas that
// have lost the replacements. Such a tail would hide that loss.
Offset valid_end(const metadata::PartitionState& row, const LogSummaries& logs,
                 const LogSummary& log) {
  Offset end = log.end;
  for (const auto& [node, other] : logs)
    if (has_lost_records(row.copies, node, other) && log.epochs.newest() < other.lost_epoch.epoch)
      end = std::min(end, std::max(other.lost_epoch.start, row.flushed_offset));
  return end;
}

bool is_superseded(const metadata::PartitionState& row, const LogSummaries& logs,
                   const LogSummary& log) {
  return valid_end(row, logs, log) < log.end;
}

// Whether `log` holds all of `prefix` and more.
bool extends(const LogSummary& log, const LogSummary& prefix, Offset flushed) {
  if (log.end <= std::max(prefix.end, flushed)) return false;
  const LeaderEpoch epoch = prefix.epochs.epoch_before(prefix.end);
  if (prefix.end < flushed || epoch == 0) return true;
  // A trimmed log no longer knows the epochs before its start, which are all flushed.
  const LeaderEpoch own = log.epochs.epoch_before(prefix.end);
  return own == epoch || own == 0;
}

template <typename Filter>
std::optional<NodeId> newest_log(const LogSummaries& logs, const NodeLoads& load,
                                 const Filter& is_candidate) {
  const auto rank = [&](NodeId node) {
    const LogSummary& log = logs.at(node);
    const auto led = load.find(node);
    return std::tuple(log.epochs.newest(), log.end, ~(led == load.end() ? 0 : led->second));
  };
  std::optional<NodeId> newest;
  for (const auto& [node, log] : logs)
    if (is_candidate(node, log) && (!newest || rank(node) > rank(*newest))) newest = node;
  return newest;
}

// A newer epoch alone does not let another replica beat the witnesses: it may be that of a leader
// whose records were never committed.
std::optional<NodeId> best_log(const metadata::PartitionState& row, const LogSummaries& logs,
                               const NodeLoads& load) {
  const auto witness = newest_log(logs, load, [&](NodeId node, const LogSummary& log) {
    return is_witness(row.copies, node) && !is_superseded(row, logs, log);
  });
  const auto longer = newest_log(logs, load, [&](NodeId node, const LogSummary& log) {
    return !has_forked(row.copies, node, log) && !is_superseded(row, logs, log) &&
           (!witness || extends(log, logs.at(*witness), row.flushed_offset));
  });
  if (longer || witness) return longer ? longer : witness;
  return newest_log(logs, load, [](NodeId, const LogSummary&) { return true; });
}

// Whether enough replicas have reported. Fills in `awaited`.
ElectionOutcome count_replicas(const metadata::State& state, const metadata::Replication& copies,
                               const LogSummaries& logs, std::vector<NodeId>& awaited) {
  const std::size_t witnesses = copies.elr.size() + copies.restarted.size();
  if (witnesses == 0 && !copies.last_complete) return ElectionOutcome::kNoWitnessIsLeft;
  std::size_t present = 0;
  for (const NodeId node : copies.replicas) {
    if (logs.contains(node)) {
      present += is_witness(copies, node) ? 1 : 0;
    } else if (witnesses == 0 || is_witness(copies, node) || !state.nodes.at(node).fenced) {
      awaited.push_back(node);
    }
  }
  if (awaited.empty()) return ElectionOutcome::kElected;
  const bool is_safe = witnesses > 0 && present >= std::min<std::size_t>(witnesses, 2);
  return is_safe ? ElectionOutcome::kPrefersToWait : ElectionOutcome::kNeedsReplicas;
}

metadata::EpochStarts unflushed_epochs(const LogSummary& log, Offset flushed) {
  metadata::EpochStarts epochs;
  for (const EpochStart& entry : log.epochs.entries())
    if (const Offset start = std::max(entry.start, flushed); start < log.end)
      epochs[start] = entry.epoch;
  return epochs;
}

}  // namespace

std::uint64_t missing_events(const metadata::PartitionState& row, const LogSummaries& logs,
                             NodeId leader) {
  const Offset held = std::max(valid_end(row, logs, logs.at(leader)), row.flushed_offset);
  Offset committed = held;
  for (const auto& [node, log] : logs)
    if (!has_forked(row.copies, node, log) || has_lost_records(row.copies, node, log))
      committed = std::max(committed, log.known_committed);
  return committed - held;
}

ElectionResult compare_logs(const metadata::State& state, PartitionId partition,
                            const LogSummaries& logs, bool is_overdue, const NodeLoads& load) {
  const metadata::PartitionState& row = state.partitions.at(partition);
  ElectionResult result{.best = best_log(row, logs, load)};
  result.outcome = count_replicas(state, row.copies, logs, result.awaited);
  // Its first replicas were all fenced when they were assigned, so it has no events to lose.
  const bool was_never_led = row.leader_epoch == metadata::PartitionState().leader_epoch;
  if (was_never_led)
    result.outcome = result.best ? ElectionOutcome::kElected : ElectionOutcome::kNeedsReplicas;
  if (was_never_led && !result.best) result.awaited = row.copies.replicas;
  if (result.outcome == ElectionOutcome::kPrefersToWait && is_overdue)
    result.outcome = ElectionOutcome::kElected;
  if (!result.best) return result;
  result.missing_events = missing_events(row, logs, *result.best);
  if (result.outcome == ElectionOutcome::kElected && result.missing_events > 0)
    result.outcome = ElectionOutcome::kLogsAreShort;
  return result;
}

metadata::ElectLeaders::Election election_of(const metadata::State& state, PartitionId partition,
                                             const LogSummaries& logs, NodeId leader) {
  const metadata::PartitionState& row = state.partitions.at(partition);
  metadata::ElectLeaders::Election election{.partition = partition,
                                            .partition_epoch = row.partition_epoch,
                                            .leader = leader,
                                            .node_epoch = state.nodes.at(leader).epoch,
                                            .log_end = logs.at(leader).end};
  election.epochs = unflushed_epochs(logs.at(leader), row.flushed_offset);
  for (const auto& [node, log] : logs) {
    // A superseded log gets a fork instead, or it could win the next election.
    if (!is_superseded(row, logs, log)) election.compared.push_back(node);
    election.suspects_loss = election.suspects_loss || log.end_in_doubt;
  }
  const metadata::Replication& copies = row.copies;
  const auto is_absent_witness = [&](NodeId node) {
    return is_witness(copies, node) && !logs.contains(node);
  };
  if (std::ranges::none_of(copies.replicas, is_absent_witness)) election.suspects_loss = false;
  return election;
}

}  // namespace lynxdb::replication
