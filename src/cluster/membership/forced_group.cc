#include "cluster/membership/forced_group.h"

#include <algorithm>
#include <utility>

#include "cluster/membership/forming.h"
#include "consensus/metadata/state_delta.h"

namespace lynxdb::cluster {
namespace {

// More than the lost nodes can have advanced without leaving a trace in the manifest. A replica
// that returns must never find one of its epochs used for other events.
constexpr metadata::Version kSkippedVersions = 1'000'000;
constexpr std::uint32_t kSkippedEpochs = 10'000;

// A manifest's deltas do not update nodes and replicas, so these come from the log.
metadata::State with_topology_of(metadata::State manifest, const metadata::State& logged) {
  manifest.version = std::max(manifest.version, logged.version);
  manifest.feature_level = std::max(manifest.feature_level, logged.feature_level);
  manifest.replication_factor = logged.replication_factor;
  manifest.min_isr = logged.min_isr;
  manifest.next_node_id = std::max(manifest.next_node_id, logged.next_node_id);
  manifest.nodes = logged.nodes;
  manifest.removed_members.insert(logged.removed_members.begin(), logged.removed_members.end());
  manifest.partitions.edit_all([&](metadata::PartitionId id, metadata::PartitionState& partition) {
    const metadata::PartitionState& own = logged.partitions.at(id);
    partition.leader_epoch = std::max(partition.leader_epoch, own.leader_epoch);
    partition.partition_epoch = std::max(partition.partition_epoch, own.partition_epoch);
    partition.copies = own.copies;
  });
  return manifest;
}

// Metadata from an early manifest may not know the node yet.
metadata::NodeEntry& entry_of_survivor(metadata::State& state, const Survivor& survivor) {
  if (const auto* known = metadata::find_node(state, survivor.identity.node_name))
    return state.nodes.at(known->id);
  const metadata::NodeId id = std::exchange(state.next_node_id, state.next_node_id.next());
  metadata::NodeEntry& node = state.nodes[id];
  node.id = id;
  node.name = survivor.identity.node_name;
  node.epoch = 1;
  node.roles = survivor.roles;
  node.cluster_address = survivor.cluster_address;
  return node;
}

// Nothing has been committed since, so every in-sync replica stays eligible to lead.
void depose_leader(metadata::PartitionState& partition) {
  metadata::Replication& copies = partition.copies;
  copies.leader.reset();
  copies.elr.insert(copies.elr.end(), copies.isr.begin(), copies.isr.end());
  copies.isr.clear();
  std::ranges::sort(copies.elr);
  partition.leader_epoch += kSkippedEpochs;
  partition.partition_epoch += kSkippedEpochs;
}

void adopt_surviving_log(metadata::PartitionState& partition, const metadata::NodeEntry* survivor,
                         metadata::Offset log_start) {
  if (survivor != nullptr && partition.copies.replicas.empty())
    partition.copies.replicas = partition.copies.elr = {survivor->id};
  if (log_start <= partition.flushed_offset) return;
  partition.retired_rows += log_start - partition.flushed_offset;
  partition.flushed_offset = log_start;
}

}  // namespace

Result<SurvivingMetadata> surviving_metadata(const MemberFiles* member,
                                             const metadata::State* manifest) {
  metadata::State logged;
  // The log may end with entries that were never committed, and that the manifest contradicts.
  bool contradicts = false;
  const auto compare = [&](const metadata::State& state) {
    if (manifest != nullptr && state.version == manifest->version)
      contradicts = !metadata::rebuilds_alike(state, *manifest);
  };
  if (member != nullptr) logged = TRY(replay_member_log(*member, compare));
  if (manifest == nullptr && logged.cluster_id.empty())
    return Error{ErrorCode::kNotFound, "neither this node nor the object store has its metadata"};
  if (manifest == nullptr || (logged.version >= manifest->version && !contradicts))
    return SurvivingMetadata{std::move(logged), false};
  if (logged.cluster_id.empty()) return SurvivingMetadata{*manifest, true};
  return adopt_manifest(logged, *manifest);
}

Result<SurvivingMetadata> adopt_manifest(const metadata::State& logged,
                                         const metadata::State& manifest) {
  if (logged.cluster_id != manifest.cluster_id ||
      logged.partitions.size() != manifest.partitions.size())
    return Error{ErrorCode::kCorruption, "the manifest does not match this node's metadata"};
  return SurvivingMetadata{with_topology_of(manifest, logged), true};
}

metadata::State state_after_rollback(metadata::State state, const Survivor& survivor) {
  state.version += kSkippedVersions;
  for (auto& [id, node] : state.nodes) node.fenced = true;
  const metadata::NodeEntry* const own = metadata::find_node(state, survivor.identity.node_name);
  state.partitions.edit_all([&](metadata::PartitionId id, metadata::PartitionState& partition) {
    if (!state.nodes.empty()) depose_leader(partition);
    if (const auto log = survivor.log_starts.find(id); log != survivor.log_starts.end())
      adopt_surviving_log(partition, own, log->second);
  });
  return state;
}

metadata::State state_after_recovery(metadata::State state, const Survivor& survivor,
                                     const raft::Configuration& members, raft::NodeId new_member) {
  for (const auto& list : {members.voters, members.learners})
    for (const raft::NodeId member : list) state.removed_members.insert(member.value());
  for (const auto& [id, node] : state.nodes)
    if (node.raft_id != 0) state.removed_members.insert(node.raft_id);
  metadata::NodeEntry& own = entry_of_survivor(state, survivor);
  own.incarnation = survivor.identity.incarnation;
  own.raft_id = new_member.value();
  own.draining = false;
  return state_after_rollback(std::move(state), survivor);
}

Result<> force_group(io::FileSystem& files, const std::string& data_directory,
                     const metadata::State& state, const Survivor& survivor,
                     Generation generation) {
  auto opened = open_member_files(files, data_directory);
  if (!opened && opened.error().code == ErrorCode::kCorruption) {
    TRY(set_member_files_aside(files, data_directory));
    opened = open_member_files(files, data_directory);
  }
  MemberFiles old = TRY(std::move(opened));
  const raft::NodeId id = random_member_id();
  const metadata::State recovered = state_after_recovery(state, survivor, old.members, id);
  if (const std::string fault = metadata::find_fault(recovered); !fault.empty())
    return Error{ErrorCode::kCorruption, "the recovered metadata is inconsistent: " + fault};
  std::string bytes;
  metadata::encode(recovered, bytes);
  // No index is ever below its version (RaftGroupOptions::committed_version).
  const raft::EntryId last{std::max(old.last.index + 1, recovered.version),
                           first_term_of(generation)};

  const std::string directory = member_directory(data_directory);
  TRY(save_identity(files, data_directory, survivor.identity));
  TRY(save_member_id(files, directory, id));
  RaftDisk& disk = *old.opened.disk;
  raft::Ready new_term;
  new_term.must_sync = true;
  new_term.hard_state = raft::HardState{last.term, raft::kNobody, 0};
  TRY(disk.write(new_term));
  // The commit point. Raft discards a log that does not lead up to its snapshot.
  TRY(disk.put_snapshot({last, {.voters = {id}, .learners = {}}, bytes.size()}, bytes, 0));
  TRY(disk.drop_log());
  return RaftDisk::forget_cut(files, directory);
}

}  // namespace lynxdb::cluster
