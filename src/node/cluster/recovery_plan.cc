#include "node/cluster/recovery_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "cluster/membership/quorum.h"

namespace lynxdb::node {
namespace {

// Whether the node is running with the cluster's Raft log.
bool runs_with_metadata(const ProbedNode& node, const RecoveryFindings& found) {
  const auto state = cluster::voter_state(node.answer, found.metadata.state.cluster_id);
  return state == cluster::VoterState::kReady || state == cluster::VoterState::kInDoubt;
}

std::vector<std::string> complete_replica_names(const metadata::State& state,
                                                const metadata::Replication& copies) {
  std::vector<std::string> names;
  for (const auto& list : {copies.isr, copies.elr, copies.restarted})
    for (const metadata::NodeId node : list) names.push_back(state.nodes.at(node).name);
  if (copies.last_complete) names.push_back(state.nodes.at(*copies.last_complete).name);
  std::ranges::sort(names);
  return names;
}

void preview_partitions(const RecoveryFindings& found, RecoveryPreview& preview) {
  const metadata::State& state = found.metadata.state;
  std::map<std::vector<std::string>, std::vector<std::uint32_t>> by_holders;
  for (const auto& [id, partition] : state.partitions) {
    if (const auto log = found.wal.partitions.find(id); log != found.wal.partitions.end()) {
      const metadata::Offset begin = std::max(log->second.begin, partition.flushed_offset);
      preview.lost_events += begin - partition.flushed_offset;
      preview.unflushed_events += std::max(log->second.end, begin) - begin;
    }
    if (found.engine == RecoveredEngine::kSingleServer) continue;
    const std::vector<std::string> holders = complete_replica_names(state, partition.copies);
    if (std::ranges::count(holders, found.survivor.identity.node_name) > 0) continue;
    preview.at_risk.push_back(id);
    by_holders[holders].push_back(id.value());
  }
  for (const auto& [holders, ids] : by_holders)
    preview.warnings.push_back(fmt::format(
        "partitions {} have no in-sync replica here: their unflushed events may be lost{}",
        fmt::join(ids, ", "),
        holders.empty()
            ? ""
            : fmt::format(", unless {} still has its data_dir", fmt::join(holders, " or "))));
}

void preview_other_nodes(const RecoveryFindings& found, RecoveryPreview& preview) {
  for (const ProbedNode& node : found.nodes) {
    if (node.is_listening && !node.answer)
      preview.warnings.push_back(
          node.name +
          " accepts connections but does not answer this node. If it started with an empty "
          "data_dir, it may belong to another cluster: export any events that it has received, "
          "stop it, and empty its data_dir again");
    const std::string other = node.answer ? node.answer->cluster_id : "";
    if (other.empty() || other == found.metadata.state.cluster_id) continue;
    preview.warnings.push_back(
        fmt::format("{} belongs to another cluster, {}: export any events that it has received, "
                    "stop it, and empty its data_dir",
                    node.name, other));
  }
  if (!found.is_seed)
    preview.warnings.push_back(
        fmt::format("this node is not a seed: add {} to cluster.seeds of the other nodes, or they "
                    "may not find it",
                    found.survivor.cluster_address));
}

Result<> check_no_majority(const RecoveryFindings& found) {
  std::size_t votes = found.members.is_voter(found.member) && !found.log_was_cut ? 1 : 0;
  std::vector<std::string> running;
  for (const ProbedNode& node : found.nodes) {
    if (!runs_with_metadata(node, found)) continue;
    if (node.answer->has_leader)
      return Error{ErrorCode::kConflict,
                   fmt::format("the cluster is working: {} has a metadata leader", node.name),
                   "start this node: it rejoins by itself"};
    if (!found.members.is_voter(node.answer->raft_id) || node.answer->doubts_log) continue;
    running.push_back(node.name);
    ++votes;
  }
  if (running.empty() || votes < found.members.majority()) return {};
  return Error{
      ErrorCode::kConflict,
      fmt::format("a majority still has the metadata, including {}", fmt::join(running, ", ")),
      "start this node: the cluster needs no recovery"};
}

Result<> check_best_survivor(const RecoveryFindings& found) {
  const bool is_superseded = found.mark.generation > cluster::generation_of(found.last);
  // A mark in this node's name is from a run that was interrupted.
  if (is_superseded && found.mark.node != found.survivor.identity.node_name)
    return Error{ErrorCode::kConflict,
                 fmt::format("the cluster has already been recovered from {}", found.mark.node),
                 "start that node and then this one; if that node is lost too, add --force"};
  for (const ProbedNode& node : found.nodes) {
    if (!runs_with_metadata(node, found)) continue;
    const raft::EntryId last = node.answer->last;
    if (std::pair(last.term, last.index) > std::pair(found.last.term, found.last.index))
      return Error{ErrorCode::kConflict, node.name + " has newer metadata than this node",
                   "stop that node and run the command there, or add --force"};
  }
  return {};
}

// A node that cannot be reached but renews its lease is cut off, not lost.
Result<> check_lost_nodes_are_down(const RecoveryFindings& found) {
  for (const std::string& holder : found.lease_holders) {
    const auto node = std::ranges::find(found.nodes, holder, &ProbedNode::name);
    const bool is_known = node != found.nodes.end() && (node->answer || node->is_stopped);
    if (is_known || holder == found.survivor.identity.node_name) continue;
    return Error{ErrorCode::kConflict,
                 holder + " cannot be reached, but used the object store within the last minute",
                 "stop it, or wait a minute if it is down; --force skips this check"};
  }
  return {};
}

// Without Raft, only a rollback needs a recovery, and no node may run during it.
Result<> check_rollback(const RecoveryFindings& found) {
  if (!found.is_rolled_back && preview_recovery(found).lost_events == 0)
    return Error{ErrorCode::kConflict, "the metadata is up to date, so the disks need no recovery",
                 "start the nodes: lost ones under their old names, with an empty data_dir"};
  for (const ProbedNode& node : found.nodes)
    if (node.answer)
      return Error{ErrorCode::kConflict, node.name + " is running", "stop all nodes first"};
  return {};
}

}  // namespace

bool is_recovered(const RecoveryFindings& found) {
  return found.members.voters == std::vector{found.member} && !found.metadata.was_behind &&
         !found.is_rolled_back && cluster::generation_of(found.last) >= found.mark.generation;
}

RecoveryPreview preview_recovery(const RecoveryFindings& found) {
  RecoveryPreview preview;
  preview.lost_events = found.given_up_events;
  for (const auto& [name, index] : found.metadata.state.segments.indexes())
    preview.flushed_events += index.rows;
  if (found.metadata.was_behind)
    preview.warnings.emplace_back(
        "events that were acknowledged without this node and not flushed are lost, although "
        "lost_events cannot count them, and so are the last seconds' changes to keys and "
        "definitions: check that revoked keys are still revoked; this node's metadata is behind "
        "the manifest in the object store, which is used instead");
  else
    preview.warnings.emplace_back(
        "if this node stopped or fell behind before the others were lost, it lacks their last "
        "events and changes, which lost_events cannot count: resend the events from that time, "
        "and check with `lynxdb keys list` that revoked keys are still revoked");
  if (!found.wal.damage.empty())
    preview.warnings.push_back(
        "the write-ahead log is damaged, and later events are not counted: " + found.wal.damage);
  preview_partitions(found, preview);
  if (!preview.at_risk.empty())
    preview.warnings.emplace_back(
        "a partition that is left without an in-sync replica waits until you run `lynxdb cluster "
        "recover-partition all --accept-loss`");
  preview_other_nodes(found, preview);
  return preview;
}

Result<> check_recovery(const RecoveryFindings& found, RecoveryConsent consent) {
  const std::string& cluster_id = found.metadata.state.cluster_id;
  if (!found.successor.empty())
    return Error{ErrorCode::kConflict,
                 fmt::format("cluster {} was rebuilt as {}", cluster_id, found.successor),
                 fmt::format("undo that first with `lynxdb cluster reclaim {}`", cluster_id)};
  TRY(found.engine == RecoveredEngine::kRaft ? check_no_majority(found) : check_rollback(found));
  if (!consent.force) {
    TRY(check_best_survivor(found));
    TRY(check_lost_nodes_are_down(found));
  }
  if (found.has_diverged && !consent.accept_loss)
    return Error{
        ErrorCode::kConflict,
        found.knows_divergence
            ? "this copy has run since it was rolled back or cloned, and the events and changes "
              "that it accepted then may be lost"
            : "this copy has run without confirming that it owns the object store; if it was "
              "rolled back or cloned, the events and changes that it accepted then may be lost",
        "if a clone wrote the newer history, stop the clone, start this copy and run the `lynxdb "
        "cluster claim` command that it reports. After a rollback, start this copy and export "
        "those "
        "events, then stop it and add --accept-loss. Some unflushed ones are kept, so load only "
        "the "
        "missing ones afterwards, with new batch ids"};
  const std::uint64_t lost = preview_recovery(found).lost_events;
  if (lost == 0 || consent.accept_loss) return {};
  return Error{ErrorCode::kConflict,
               fmt::format("{} events are neither in this node's log nor in a known segment", lost),
               "run the command on another surviving node, or give them up with --accept-loss"};
}

}  // namespace lynxdb::node
