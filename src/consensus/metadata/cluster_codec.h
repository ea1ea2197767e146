// Nodes and copies as bytes (docs/formats/metadata-log.md).
#pragma once

#include <optional>

#include "consensus/metadata/state.h"
#include "platform/base/field_codec.h"

namespace lynxdb::metadata {

// Without its id, which is its key in State::nodes.
void layout(auto& io, base::MaybeConst<NodeEntry> auto& node) {
  io(node.name);
  io.fixed(node.incarnation);
  io(node.epoch);
  bool has_zone = !node.zone.empty();  // From feature level 8 on.
  io.flags(node.fenced, node.draining, has_zone);
  io.fixed(node.roles);
  io(node.raft_id, node.cluster_address, node.http_address);
  if (has_zone) io(node.zone);
  io.require(has_zone != node.zone.empty() && node.zone.size() <= kZoneBytesMax);
}

// 0 is none: ids begin at 1.
template <typename Io>
void optional_node_layout(Io& io, auto& node) {
  NodeId id = node.value_or(NodeId());
  io(id);
  if constexpr (Io::kReads) node = id == NodeId() ? std::nullopt : std::optional(id);
}

// `last_complete` is in states that have one.
void copies_layout(auto& io, auto& copies, bool with_last_complete) {
  io(copies.replicas);
  optional_node_layout(io, copies.leader);
  io(copies.isr, copies.elr, copies.losses_accepted);
  if (with_last_complete) optional_node_layout(io, copies.last_complete);
}

// A flag, in one byte with a mark that epochs follow. They do from feature level 10 on.
void flag_and_epochs_layout(auto& io, auto& flag, auto& epochs) {
  bool has_epochs = !epochs.empty();
  io.flags(flag, has_epochs);
  if (has_epochs) io(epochs);
  io.require(has_epochs != epochs.empty());
}

void layout(auto& io, base::MaybeConst<LogFork> auto& fork) {
  io(fork.leader_epoch, fork.offset);
  flag_and_epochs_layout(io, fork.is_loss, fork.epochs);
}

// What both a state and a delta hold of a partition.
void progress_layout(auto& io, auto& partition) {
  io(partition.leader_epoch, partition.partition_epoch, partition.flushed_offset,
     partition.retired_rows);
}

}  // namespace lynxdb::metadata
