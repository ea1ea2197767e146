#include <algorithm>
#include <utility>

#include "consensus/metadata/apply_cluster.h"
#include "consensus/metadata/copies.h"

namespace lynxdb::metadata {
namespace {

Result<> expect_partition_epoch(PartitionId id, const PartitionState& partition,
                                std::uint32_t epoch) {
  if (partition.partition_epoch == epoch) return {};
  return conflict(name_of(id) + " has partition epoch " +
                  std::to_string(partition.partition_epoch) + ", not " + std::to_string(epoch));
}

Result<> expect_live(const State& state, NodeId id) {
  const auto node = state.nodes.find(id);
  if (node == state.nodes.end())
    return conflict("node " + std::to_string(id.value()) + " is unknown");
  if (node->second.fenced) return conflict("node " + node->second.name + " is fenced");
  return {};
}

// A partition's first copies: whoever lives has all of nothing.
void begin_copies(const State& state, PartitionState& partition) {
  std::vector<NodeId> live;
  for (const NodeId node : partition.copies.replicas)
    if (!state.nodes.at(node).fenced) live.push_back(node);
  set_isr(state, partition, std::move(live));
  partition.copies.elr.clear();
  elect(state, partition);
}

std::size_t complete_replicas(const Replication& copies) {
  return copies.isr.size() + copies.elr.size() + copies.restarted.size();
}

// A replica that has missed several elections parted from the log at the lowest of their offsets.
void add_fork(Replication& copies, NodeId node, const LogFork& fork) {
  LogFork& known = copies.forks.try_emplace(node, fork).first->second;
  known.offset = std::min(known.offset, fork.offset);
  known.is_loss = known.is_loss || fork.is_loss;
  // The newest leader's log counts, as far back as it is known.
  if (!fork.epochs.empty())
    known.epochs.erase(known.epochs.lower_bound(fork.epochs.begin()->first), known.epochs.end());
  known.epochs.insert(fork.epochs.begin(), fork.epochs.end());
  known.epochs.erase(known.epochs.lower_bound(known.offset), known.epochs.end());
}

Result<> hold_election(State& state, const ElectLeaders::Election& election) {
  PartitionState* partition = TRY(partition_of(state, election.partition));
  TRY(expect_partition_epoch(election.partition, *partition, election.partition_epoch));
  Replication& copies = partition->copies;
  if (copies.leader) return conflict(name_of(election.partition) + " has a leader");
  if (!election.epochs.empty() && state.feature_level < base::FeatureLevel::kLevel10)
    return conflict("an election has epochs only from feature level 10 on");
  TRY(expect_live(state, election.leader));
  if (state.nodes.at(election.leader).epoch != election.node_epoch)
    return conflict("the node has restarted since it reported its log");
  if (!std::ranges::contains(copies.replicas, election.leader))
    return conflict("the node is not a replica");
  set_leader(*partition, election.leader);
  copies.isr = {election.leader};
  copies.elr.clear();
  std::erase(copies.restarted, election.leader);
  copies.forks.erase(election.leader);
  if (election.accepts_loss) ++copies.losses_accepted;
  const LogFork fork{partition->leader_epoch, std::max(election.log_end, partition->flushed_offset),
                     election.accepts_loss || election.suspects_loss, election.epochs};
  for (const NodeId node : copies.replicas) {
    const bool is_covered =
        !election.accepts_loss && std::ranges::contains(election.compared, node);
    if (node == election.leader || is_covered) continue;
    std::erase(copies.restarted, node);
    add_fork(copies, node, fork);
  }
  return {};
}

}  // namespace

Result<PartitionState*> partition_of(State& state, PartitionId id) {
  PartitionState* const found = state.partitions.edit(id);
  if (found == nullptr) return conflict(name_of(id) + " is unknown");
  return found;
}

Result<> expect_leader_epoch(PartitionId id, const PartitionState& partition, LeaderEpoch epoch) {
  if (partition.leader_epoch == epoch) return {};
  return conflict(name_of(id) + " has leader epoch " + std::to_string(partition.leader_epoch) +
                  ", not " + std::to_string(epoch));
}

Result<> change(State& state, const ChangeIsr& command) {
  PartitionState* partition = TRY(partition_of(state, command.partition));
  TRY(expect_leader_epoch(command.partition, *partition, command.leader_epoch));
  TRY(expect_partition_epoch(command.partition, *partition, command.partition_epoch));
  const Replication& copies = partition->copies;
  if (!copies.leader) return conflict(name_of(command.partition) + " has no leader");
  std::vector<NodeId> isr;
  for (const ChangeIsr::Member& member : command.isr) {
    TRY(expect_live(state, member.node));
    if (state.nodes.at(member.node).epoch != member.epoch)
      return conflict("node " + state.nodes.at(member.node).name + " was registered anew");
    if (!std::ranges::contains(copies.replicas, member.node))
      return conflict("node " + state.nodes.at(member.node).name + " is not a replica");
    if (std::ranges::contains(isr, member.node)) return conflict("a node is named twice");
    isr.push_back(member.node);
  }
  if (!std::ranges::contains(isr, *copies.leader))
    return conflict("the leader would not be in sync with itself");
  set_isr(state, *partition, std::move(isr));
  return {};
}

Result<> change(State& state, const AssignReplicas& command) {
  PartitionState* partition = TRY(partition_of(state, command.partition));
  TRY(expect_partition_epoch(command.partition, *partition, command.partition_epoch));
  Replication& copies = partition->copies;
  const bool is_first = copies.replicas.empty();
  if (command.replicas.empty()) return conflict("a partition needs a replica");
  for (const NodeId node : command.replicas) {
    if (!state.nodes.contains(node)) return conflict("a replica is unknown");
    if (std::count(command.replicas.begin(), command.replicas.end(), node) != 1)
      return conflict("a replica is named twice");
  }
  copies.replicas = command.replicas;
  ++partition->partition_epoch;
  if (is_first) {
    begin_copies(state, *partition);
    // A restored partition without a leader would look as if its replicas had lost their disks.
    if (!copies.leader && compares_logs(state)) return conflict("all replicas are fenced");
    return {};
  }
  // Its lease may last, and what the others commit without it would be missing in its answers.
  if (copies.leader && !std::ranges::contains(copies.replicas, *copies.leader))
    return conflict(name_of(command.partition) + " is led by a node that would have no replica");
  // Nobody may be left with fewer complete copies than events are committed with, unless there were
  // fewer before.
  const std::size_t before = complete_replicas(copies);
  const auto is_dropped = [&](NodeId node) {
    return !std::ranges::contains(copies.replicas, node);
  };
  std::erase_if(copies.isr, is_dropped);
  std::erase_if(copies.elr, is_dropped);
  std::erase_if(copies.restarted, is_dropped);
  const std::size_t enough = std::min(before, std::size_t{state.min_isr});
  if (complete_replicas(copies) < enough || copies.isr.empty())
    return conflict(name_of(command.partition) + " would have too few complete replicas");
  if (copies.isr.size() >= state.min_isr) copies.elr.clear();
  return {};
}

Result<> change(State& state, const MoveLeader& command) {
  PartitionState* partition = TRY(partition_of(state, command.partition));
  TRY(expect_leader_epoch(command.partition, *partition, command.leader_epoch));
  if (!std::ranges::contains(partition->copies.isr, command.to))
    return conflict("only a node of the ISR can lead " + name_of(command.partition));
  if (partition->copies.leader == command.to)
    return conflict("it leads " + name_of(command.partition) + " already");
  set_leader(*partition, command.to);
  return {};
}

Result<> change(State& state, const AcceptLoss& command) {
  PartitionState* partition = TRY(partition_of(state, command.partition));
  TRY(expect_partition_epoch(command.partition, *partition, command.partition_epoch));
  Replication& copies = partition->copies;
  if (copies.leader) return conflict(name_of(command.partition) + " has a leader");
  TRY(expect_live(state, command.leader));
  if (!std::ranges::contains(copies.replicas, command.leader))
    return conflict("the node is not a replica");
  copies.isr = {command.leader};
  copies.elr.clear();
  copies.restarted.clear();
  copies.forks.erase(command.leader);
  ++copies.losses_accepted;
  set_leader(*partition, command.leader);
  return {};
}

Result<> change(State& state, const ElectLeaders& command) {
  if (!compares_logs(state)) return conflict("comparing logs needs feature level 9");
  if (command.elections.empty()) return conflict("no partition is named");
  for (const ElectLeaders::Election& election : command.elections)
    TRY(hold_election(state, election));
  return {};
}

}  // namespace lynxdb::metadata
