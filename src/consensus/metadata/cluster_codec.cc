#include "consensus/metadata/cluster_codec.h"

#include "consensus/metadata/segment_codec.h"

namespace lynxdb::metadata {
namespace {

constexpr std::uint8_t kFenced = 1;
constexpr std::uint8_t kDraining = 2;
constexpr std::uint8_t kHasZone = 4;    // From feature level 8 on.
constexpr std::uint8_t kHasEpochs = 2;  // Beside a flag, from feature level 10 on.

void put_node(const NodeEntry& node, std::string& out) {
  base::put_varint(node.id.value(), out);
  base::put_string(node.name, out);
  base::put_fixed(node.incarnation, out);
  base::put_varint(node.epoch, out);
  base::put_fixed(
      static_cast<std::uint8_t>((node.fenced ? kFenced : 0) | (node.draining ? kDraining : 0) |
                                (node.zone.empty() ? 0 : kHasZone)),
      out);
  base::put_fixed(node.roles, out);
  base::put_varint(node.raft_id, out);
  base::put_string(node.cluster_address, out);
  base::put_string(node.http_address, out);
  if (!node.zone.empty()) base::put_string(node.zone, out);
}

NodeEntry read_node(base::ByteReader& in) {
  NodeEntry node;
  node.id = NodeId(read_u32(in));
  node.name = std::string(in.string());
  node.incarnation = in.fixed<std::uint64_t>();
  node.epoch = read_u32(in);
  const auto flags = in.fixed<std::uint8_t>();
  if (flags > (kFenced | kDraining | kHasZone)) in.fail();
  node.fenced = (flags & kFenced) != 0;
  node.draining = (flags & kDraining) != 0;
  node.roles = in.fixed<std::uint8_t>();
  node.raft_id = in.varint();
  node.cluster_address = std::string(in.string());
  node.http_address = std::string(in.string());
  if ((flags & kHasZone) != 0) {
    node.zone = std::string(in.string());
    if (node.zone.empty() || node.zone.size() > kZoneBytesMax) in.fail();
  }
  return node;
}

}  // namespace

void put_nodes(const State& state, std::string& out) {
  base::put_varint(state.replication_factor, out);
  base::put_varint(state.min_isr, out);
  base::put_varint(state.next_node_id.value(), out);
  base::put_varint(state.nodes.size(), out);
  for (const auto& [id, node] : state.nodes) put_node(node, out);
  base::put_varint(state.removed_members.size(), out);
  for (const std::uint64_t member : state.removed_members) base::put_varint(member, out);
  base::put_fixed(static_cast<std::uint8_t>(state.rebalance_wanted ? 1 : 0), out);
}

void read_nodes(base::ByteReader& in, State& state) {
  state.replication_factor = read_u32(in);
  state.min_isr = read_u32(in);
  state.next_node_id = NodeId(read_u32(in));
  const std::size_t nodes = read_count(in);
  for (std::size_t i = 0; i < nodes && !in.failed(); ++i) {
    NodeEntry node = read_node(in);
    const NodeId id = node.id;
    if (!state.nodes.emplace(id, std::move(node)).second) in.fail();
  }
  const std::size_t removed = read_count(in);
  for (std::size_t i = 0; i < removed && !in.failed(); ++i)
    if (!state.removed_members.insert(in.varint()).second) in.fail();
  const auto wanted = in.fixed<std::uint8_t>();
  if (wanted > 1) in.fail();
  state.rebalance_wanted = wanted == 1;
}

void put_node_ids(const std::vector<NodeId>& nodes, std::string& out) {
  base::put_varint(nodes.size(), out);
  for (const NodeId node : nodes) base::put_varint(node.value(), out);
}

std::vector<NodeId> read_node_ids(base::ByteReader& in) {
  std::vector<NodeId> nodes;
  const std::size_t count = read_count(in);
  for (std::size_t i = 0; i < count && !in.failed(); ++i) nodes.emplace_back(read_u32(in));
  return nodes;
}

// A leader is its id, and 0 is none: ids begin at 1.
void put_copies(const Replication& copies, bool with_last_complete, std::string& out) {
  put_node_ids(copies.replicas, out);
  base::put_varint(copies.leader ? copies.leader->value() : 0, out);
  put_node_ids(copies.isr, out);
  put_node_ids(copies.elr, out);
  base::put_varint(copies.losses_accepted, out);
  if (with_last_complete)
    base::put_varint(copies.last_complete ? copies.last_complete->value() : 0, out);
}

Replication read_copies(base::ByteReader& in, bool with_last_complete) {
  Replication copies;
  copies.replicas = read_node_ids(in);
  const std::uint32_t leader = read_u32(in);
  if (leader != 0) copies.leader = NodeId(leader);
  copies.isr = read_node_ids(in);
  copies.elr = read_node_ids(in);
  copies.losses_accepted = read_u32(in);
  const std::uint32_t last_complete = with_last_complete ? read_u32(in) : 0;
  if (last_complete != 0) copies.last_complete = NodeId(last_complete);
  return copies;
}

void put_flag_and_epochs(bool flag, const EpochStarts& epochs, std::string& out) {
  base::put_fixed(static_cast<std::uint8_t>((flag ? 1 : 0) | (epochs.empty() ? 0 : kHasEpochs)),
                  out);
  if (epochs.empty()) return;
  base::put_varint(epochs.size(), out);
  for (const auto& [start, epoch] : epochs) {
    base::put_varint(start, out);
    base::put_varint(epoch, out);
  }
}

bool read_flag_and_epochs(base::ByteReader& in, EpochStarts& epochs) {
  const auto flags = in.fixed<std::uint8_t>();
  const std::size_t count = (flags & kHasEpochs) != 0 ? read_count(in) : 0;
  if (flags > (kHasEpochs | 1U) || (flags >= kHasEpochs && count == 0)) in.fail();
  while (epochs.size() < count && !in.failed()) {
    const Offset start = in.varint();
    if (!epochs.empty() && start <= epochs.rbegin()->first) in.fail();
    epochs.emplace(start, read_u32(in));
  }
  return (flags & 1U) != 0;
}

void put_unverified(const Replication& copies, std::string& out) {
  put_node_ids(copies.restarted, out);
  base::put_varint(copies.forks.size(), out);
  for (const auto& [node, fork] : copies.forks) {
    base::put_varint(node.value(), out);
    base::put_varint(fork.leader_epoch, out);
    base::put_varint(fork.offset, out);
    put_flag_and_epochs(fork.is_loss, fork.epochs, out);
  }
}

void read_unverified(base::ByteReader& in, Replication& copies) {
  copies.restarted = read_node_ids(in);
  for (std::size_t left = read_count(in); left > 0 && !in.failed(); --left) {
    const NodeId node(read_u32(in));
    LogFork fork{.leader_epoch = read_u32(in), .offset = in.varint()};
    fork.is_loss = read_flag_and_epochs(in, fork.epochs);
    const bool ascends = copies.forks.empty() || copies.forks.rbegin()->first < node;
    if (!ascends) in.fail();
    copies.forks.emplace(node, fork);
  }
}

}  // namespace lynxdb::metadata
