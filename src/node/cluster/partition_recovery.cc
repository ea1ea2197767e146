#include "node/cluster/partition_recovery.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/cluster/leader_elections.h"

namespace lynxdb::node {
namespace {

Result<std::vector<metadata::PartitionId>> partitions_to_recover(
    const metadata::State& state, std::optional<std::uint32_t> wanted) {
  std::vector<metadata::PartitionId> found;
  if (!wanted) {
    for (const auto& [id, row] : state.partitions)
      if (!row.copies.leader) found.push_back(id);
    if (found.empty())
      return Error{ErrorCode::kConflict, "every partition has a leader: nothing is lost"};
    return found;
  }
  const auto row = state.partitions.find(found.emplace_back(*wanted));
  if (row == state.partitions.end())
    return Error{ErrorCode::kNotFound, fmt::format("there is no partition {}", *wanted),
                 fmt::format("they are numbered from 0 to {}", state.partitions.size() - 1)};
  if (const auto leader = row->second.copies.leader)
    return Error{ErrorCode::kConflict,
                 fmt::format("partition {} is led by node '{}': nothing is lost", *wanted,
                             state.nodes.at(*leader).name)};
  return found;
}

Result<> check_reported(const metadata::State& state, metadata::PartitionId partition,
                        const replication::LogSummaries& logs,
                        std::optional<metadata::NodeId> leader) {
  for (const metadata::NodeId node : state.partitions.at(partition).copies.replicas) {
    const metadata::NodeEntry& entry = state.nodes.at(node);
    if (entry.fenced || logs.contains(node) || leader.value_or(node) != node) continue;
    return Error{ErrorCode::kUnavailable,
                 fmt::format("node '{}' has not reported its log of partition {}", entry.name,
                             partition.value()),
                 "try again, or choose the new leader with --node"};
  }
  return {};
}

Error no_running_replica(const metadata::State& state, metadata::PartitionId partition,
                         std::optional<metadata::NodeId> leader) {
  std::vector<std::string> names;
  for (const metadata::NodeId node : state.partitions.at(partition).copies.replicas)
    names.push_back(state.nodes.at(node).name);
  std::ranges::sort(names);
  if (leader)
    return {ErrorCode::kConflict,
            fmt::format("node '{}' has no replica of partition {}, or is not running",
                        state.nodes.at(*leader).name, partition.value()),
            fmt::format("its replicas are on {}", fmt::join(names, ", "))};
  return {ErrorCode::kConflict,
          fmt::format("no node with a replica of partition {} is running", partition.value()),
          fmt::format("start one of {}; if their disks are lost, start one under its name with an "
                      "empty data_dir, and run this again",
                      fmt::join(names, ", "))};
}

}  // namespace

Result<PartitionRecovery> plan_recovery(const metadata::State& state, const ReportsByNode& reports,
                                        std::optional<std::uint32_t> partition,
                                        std::optional<metadata::NodeId> leader) {
  const std::vector<metadata::PartitionId> partitions =
      TRY(partitions_to_recover(state, partition));
  PartitionRecovery recovery;
  metadata::ElectLeaders elected;
  std::map<metadata::NodeId, std::size_t> load;
  for (const metadata::PartitionId id : partitions) {
    const replication::LogSummaries logs = reported_logs(state, id, reports);
    TRY(check_reported(state, id, logs, leader));
    const auto chosen = leader ? leader : compare_logs(state, id, logs, true, load).best;
    if (!chosen || !logs.contains(*chosen)) {
      ++recovery.unavailable;
      continue;
    }
    elected.elections.push_back(election_of(state, id, logs, *chosen));
    elected.elections.back().accepts_loss = true;
    recovery.missing_events += missing_events(state.partitions.at(id), logs, *chosen);
    ++load[*chosen];
  }
  recovery.recovered = elected.elections.size();
  if (recovery.recovered == 0) return no_running_replica(state, partitions.front(), leader);
  recovery.command = std::move(elected);
  return recovery;
}

std::size_t partitions_to_salvage(const metadata::State& state, metadata::NodeId node) {
  return static_cast<std::size_t>(std::ranges::count_if(state.partitions, [&](const auto& entry) {
    const auto fork = entry.second.copies.forks.find(node);
    return fork != entry.second.copies.forks.end() && fork->second.is_loss;
  }));
}

std::string PartitionRecovery::describe(bool dry_run) const {
  std::string text = fmt::format("{} partition{} {} a leader", recovered, recovered == 1 ? "" : "s",
                                 dry_run ? "would get" : "got");
  if (missing_events > 0)
    text += fmt::format("; {} or more acknowledged events are missing from the chosen logs",
                        missing_events);
  text +=
      "; other replicas may hold more events: if their nodes can still return, do not remove or "
      "empty them, and run `lynxdb cluster salvage restore` when they are back";
  if (unavailable > 0) text += fmt::format("; {} more have no running replica", unavailable);
  return text;
}

}  // namespace lynxdb::node
