#include "node/repair/repair.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "cluster/membership/quorum.h"
#include "consensus/metadata/live_objects.h"
#include "node/repair/stopped_node.h"

namespace lynxdb::node {
namespace {

Repair plain_start(std::string problem, std::string after = "") {
  return {.problem = std::move(problem), .command = "server", .after = std::move(after)};
}

Repair restore_repair(std::string problem) {
  return {.problem = std::move(problem),
          .before = "move data_dir aside; with an object store, configure an empty prefix",
          .command = fmt::format("restore {} --with-keys", kBackupLocation),
          .loses = "all events and changes since the backup; keys revoked since then work again",
          .after = "start the server, check the data, and run `lynxdb restore --finish`"};
}

std::string rebuild_losses(const RebuildSource& source) {
  std::string loses = "events that were not flushed";
  std::uint64_t events = 0;
  for (const metadata::SegmentPtr& object : source.missing)
    if (metadata::object_kind(object->index) == metadata::ObjectKind::kSegment)
      events += object->rows;
  if (!source.missing.empty())
    loses += fmt::format("; {} missing objects with {} events", source.missing.size(), events);
  if (source.is_outdated())
    loses += fmt::format("; {} events and any changes after the last intact manifest",
                         source.unlisted_events);
  if (source.left_leases) loses += "; the last seconds' deletes, definitions and key revocations";
  return loses;
}

Repair rebuild_repair(const StoppedNode& node, const RebuildSource& source,
                      const std::string& problem) {
  if (!source.is_readable) return restore_repair(problem + ", and no manifest is intact");
  const bool is_lossy = !source.missing.empty() || source.is_outdated();
  Repair repair{
      .problem = fmt::format("{}, and the object store has {} events of cluster {}", problem,
                             source.events, source.manifest.cluster_id),
      .before = node.has_data ? "move data_dir aside" : "check that the disk is mounted",
      .command = fmt::format("cluster rebuild {}{}{}", source.manifest.cluster_id,
                             source.state.keys.empty() ? "" : " --with-keys",
                             is_lossy ? " --accept-loss" : ""),
      .loses = rebuild_losses(source),
      .after = node.is_in_cluster ? "start all nodes with an empty data_dir" : "start the server"};
  if (node.is_in_cluster)
    repair.before += "; if any node has kept its data_dir, run doctor there instead";
  if (!source.lease_holders.empty())
    repair.before += fmt::format("; wait until {} {} been down for a minute",
                                 fmt::join(source.lease_holders, ", "),
                                 source.lease_holders.size() == 1 ? "has" : "have");
  return repair;
}

Repair repair_without_metadata(const StoppedNode& node) {
  const std::string problem =
      node.has_data ? "the metadata is unusable: " + node.metadata_damage : "data_dir is empty";
  if (std::ranges::any_of(node.peers, &ProbedNode::is_listening))
    return plain_start(problem + ", and other nodes are running",
                       "if it does not join them, run doctor on one that has kept its data_dir");
  std::vector<const RebuildSource*> sources;
  const bool is_order_open = node.is_rebuild_ordered && !node.has_data;
  for (const RebuildSource& source : node.sources)
    if (source.goes_on_as.empty()) sources.push_back(&source);
  if (is_order_open) return plain_start("a rebuild or restore waits for the nodes to start");
  if (sources.empty())
    return node.has_data ? restore_repair(problem) : plain_start("no data was found");
  if (node.is_in_cluster && !node.uses_raft)
    return {.problem = problem + ", and the metadata is in etcd",
            .before = "if etcd was lost too, use `lynxdb cluster rebuild` instead",
            .command = "server"};
  if (sources.size() == 1) return rebuild_repair(node, *sources.front(), problem);
  return {.problem = problem + ", and the object store holds several clusters",
          .command = "cluster rebuild --dry-run",
          .after = "rebuild the one that you want, by its id"};
}

// Silent voters may still have their disks, so only those that run without them count.
bool has_lost_majority(const RecoveryFindings& found) {
  const metadata::State& state = found.metadata.state;
  const auto is_emptied_voter = [&](const ProbedNode& peer) {
    const auto* const entry = metadata::find_node(state, peer.name);
    return entry != nullptr && found.members.is_voter(raft::NodeId(entry->raft_id)) &&
           cluster::voter_state(peer.answer, state.cluster_id) == cluster::VoterState::kEmptied;
  };
  const auto lost = static_cast<std::size_t>(std::ranges::count_if(found.nodes, is_emptied_voter));
  return lost > 0 && found.members.voters.size() < found.members.majority() + lost;
}

Repair recover_repair(const StoppedNode& node, bool is_rollback) {
  const RecoveryFindings& found = *node.recovery;
  const std::string problem = is_rollback ? "the metadata was rolled back behind the object store"
                                          : "most voters have lost their disks";
  if (const auto safe = check_recovery(found, {.accept_loss = true}); !safe)
    return {.problem = problem + ", but " + safe.error().message,
            .before = safe.error().suggestion,
            .command = "cluster recover --dry-run"};
  const RecoveryPreview preview = preview_recovery(found);
  const Result<> lossless = check_recovery(found, {});
  // To the original, a clone that wrote last looks like a rollback.
  const char* const condition =
      found.knows_divergence
          ? "if a clone has used the object store, do not run this: stop the clone, start this "
            "copy "
            "and run the `lynxdb cluster claim` command that it reports; otherwise make sure that "
            "this is not a clone, and stop all nodes"
          : "make sure that this is not a clone, and stop all nodes";
  return {.problem = fmt::format("{}; {} flushed and {} unflushed events can be kept", problem,
                                 preview.flushed_events, preview.unflushed_events),
          .before = is_rollback ? condition : "",
          .command = lossless ? "cluster recover --yes" : "cluster recover --yes --accept-loss",
          .loses = fmt::format("{}{}", lossless ? "" : lossless.error().message + "; ",
                               fmt::join(preview.warnings, "; ")),
          .after = node.is_in_cluster ? "start this node, then the others" : "start the server"};
}

Repair log_repair(const StoppedNode& node) {
  return {.problem = "the write-ahead log is damaged" +
                     (node.log_damage.empty() ? "" : ": " + node.log_damage),
          .before = "check the disk, and stop the service if it keeps restarting",
          .command = "server --accept-log-damage",
          .loses = node.is_in_cluster ? "nothing that another replica has"
                                      : "all unflushed events from the damage on",
          .after = "once it is up, stop it and start it as usual"};
}

}  // namespace

Repair takeover_repair(const std::string& cluster_id) {
  return {.problem = "another cluster was rebuilt from this one, which is now read-only",
          .before =
              "if that was intended, retire this cluster instead; otherwise export the "
              "other one's new events and stop it",
          .command = "cluster reclaim " + cluster_id,
          .loses = "events that only the other cluster received"};
}

Repair repair_stopped_node(const StoppedNode& node) {
  if (!node.has_data || !node.metadata_damage.empty()) return repair_without_metadata(node);
  if (const auto& found = node.recovery) {
    if (!found->successor.empty()) return takeover_repair(found->metadata.state.cluster_id);
    // The node that stops first is behind the object store, too.
    const bool is_superseded = found->mark.generation > cluster::generation_of(found->last);
    const bool is_proven = (node.refusal.is_rollback || found->knows_divergence) && !is_superseded;
    if (found->is_rolled_back && (!node.uses_raft || is_proven)) return recover_repair(node, true);
    if (node.uses_raft && has_lost_majority(*found)) return recover_repair(node, false);
  }
  if (!node.log_damage.empty() || node.refusal.is_log_damage) return log_repair(node);
  const auto answers = [](const ProbedNode& peer) { return peer.answer.has_value(); };
  return plain_start("this node is stopped, and nothing was found that a start does not repair",
                     !node.uses_raft || std::ranges::all_of(node.peers, answers)
                         ? ""
                         : "start the others, even with lost disks, and run doctor again; if most "
                           "are gone for good, see `lynxdb cluster recover --dry-run`");
}

}  // namespace lynxdb::node
