#include <algorithm>

#include "consensus/metadata/apply_cluster.h"
#include "consensus/metadata/copies.h"
#include "consensus/metadata/key_mode.h"

namespace lynxdb::metadata {
namespace {

constexpr std::size_t kNodeNameBytesMax = 128;
constexpr std::size_t kAddressBytesMax = 300;

// The node, when it lives its life number `epoch`.
Result<NodeEntry*> node_in_epoch(State& state, NodeId id, NodeEpoch epoch) {
  const auto found = state.nodes.find(id);
  if (found == state.nodes.end())
    return conflict("node " + std::to_string(id.value()) + " is unknown");
  if (found->second.epoch != epoch) {
    return conflict("node " + found->second.name + " has epoch " +
                    std::to_string(found->second.epoch) + ", not " + std::to_string(epoch));
  }
  return &found->second;
}

void elect_everywhere(State& state) {
  state.partitions.edit_all(
      [&](PartitionId /*id*/, PartitionState& partition) { elect(state, partition); });
}

void leave_everything(State& state, NodeId node, LeftLog log) {
  state.partitions.edit_all(
      [&](PartitionId /*id*/, PartitionState& partition) { leave(state, partition, node, log); });
  elect_everywhere(state);
}

LeftLog left_log(const NodeEntry& node, const RegisterNode& command) {
  if (node.incarnation != command.incarnation) return LeftLog::kNothing;
  if (!command.log_is_whole) return LeftLog::kCutOff;
  return command.has_restarted ? LeftLog::kUnverified : LeftLog::kWhole;
}

bool is_address(std::string_view text) { return !text.empty() && text.size() <= kAddressBytesMax; }

}  // namespace

Result<> change(State& state, const RegisterNode& command) {
  if (state.cluster_id.empty()) return conflict("there is no cluster yet");
  if (command.name.empty() || command.name.size() > kNodeNameBytesMax || command.roles == 0 ||
      command.roles > kAllRoles || !is_address(command.cluster_address)) {
    return conflict("a node needs a name, an address and roles");
  }
  if (command.has_restarted && !compares_logs(state))
    return conflict("comparing logs needs feature level 9");
  if (state.removed_members.contains(command.raft_id)) {
    return conflict("node " + command.name +
                    " was removed from the cluster: it can rejoin with an empty data_dir");
  }
  auto* node = const_cast<NodeEntry*>(find_node(state, command.name));
  const NodeEpoch epoch = node == nullptr ? 0 : node->epoch;
  if (node != nullptr && node->incarnation != command.incarnation && !node->fenced) {
    return conflict("a node named " + command.name + " is running at " + node->cluster_address +
                    ": give each node a cluster.node_id of its own");
  }
  if (epoch != command.expected_epoch) {
    return conflict("node " + command.name + " has epoch " + std::to_string(epoch) + ", not " +
                    std::to_string(command.expected_epoch));
  }
  if (node == nullptr) {
    const NodeId id = state.next_node_id;
    state.next_node_id = id.next();
    node = &state.nodes[id];
    node->id = id;
    node->name = command.name;
  } else {
    node->fenced = true;
    leave_everything(state, node->id, left_log(*node, command));
  }
  node->incarnation = command.incarnation;
  ++node->epoch;
  node->roles = command.roles;
  node->raft_id = command.raft_id;
  node->cluster_address = command.cluster_address;
  node->http_address = command.http_address;
  return {};
}

Result<> change(State& state, const FenceNode& command) {
  NodeEntry* node = TRY(node_in_epoch(state, command.node, command.epoch));
  if (node->fenced) return conflict("node " + node->name + " is fenced already");
  node->fenced = true;
  leave_everything(state, node->id, LeftLog::kWhole);
  return {};
}

Result<> change(State& state, const UnfenceNode& command) {
  NodeEntry* node = TRY(node_in_epoch(state, command.node, command.epoch));
  if (!node->fenced) return conflict("node " + node->name + " is not fenced");
  node->fenced = false;
  elect_everywhere(state);
  return {};
}

Result<> change(State& state, const RemoveNode& command) {
  const auto node = state.nodes.find(command.node);
  if (node == state.nodes.end()) return conflict("node is unknown");
  if (!node->second.fenced) return conflict("node " + node->second.name + " is running");
  for (const auto& [id, partition] : state.partitions) {
    const auto& replicas = partition.copies.replicas;
    if (std::ranges::contains(replicas, command.node))
      return conflict("node " + node->second.name + " still has a replica of " + name_of(id));
  }
  if (node->second.raft_id != 0) state.removed_members.insert(node->second.raft_id);
  state.nodes.erase(node);
  state.partitions.edit_all([&](PartitionId /*id*/, PartitionState& partition) {
    partition.copies.forks.erase(command.node);
  });
  return {};
}

Result<> change(State& state, const DrainNode& command) {
  const auto node = state.nodes.find(command.node);
  if (node == state.nodes.end()) return conflict("node is unknown");
  if (node->second.draining == command.draining)
    return conflict("node " + node->second.name +
                    (command.draining ? " is draining already" : " is not draining"));
  node->second.draining = command.draining;
  return {};
}

Result<> change(State& state, const SetZone& command) {
  if (state.feature_level < base::FeatureLevel::kShipperEvents)
    return conflict("zones need feature level 8");
  if (command.zone.size() > kZoneBytesMax) return conflict("the zone name is too long");
  NodeEntry* node = TRY(node_in_epoch(state, command.node, command.epoch));
  node->zone = command.zone;
  return {};
}

Result<> change(State& state, const WantRebalance& command) {
  if (state.nodes.empty()) return conflict("there are no nodes to balance");
  if (state.rebalance_wanted == command.wanted)
    return conflict(command.wanted ? "the cluster is rebalanced already" : "nobody rebalances");
  state.rebalance_wanted = command.wanted;
  return {};
}

Result<> change(State& state, const RaiseFeatureLevel& command) {
  if (state.cluster_id.empty()) return conflict("there is no cluster yet");
  if (command.level <= state.feature_level)
    return conflict("the feature level is " + std::to_string(number_of(state.feature_level)) +
                    " already");
  constexpr auto kDated = base::FeatureLevel::kShipperEvents;
  if (state.feature_level < kDated && command.level >= kDated)
    state.upgraded_ns = command.upgraded_ns;
  if (state.feature_level == kDated && command.upgraded_ns != 0) {
    // Nothing reads it, but it takes a revision, and later commands of stored logs name revisions.
    RecordChange left{.record = {.kind = "_cluster", .name = "left_level_8"}};
    base::put_varint(static_cast<std::uint64_t>(command.upgraded_ns), left.record.body);
    state.records = TRY(state.records.with({&left, 1}));
  }
  if (command.enforces_keys && command.level >= base::FeatureLevel::kLevel11) {
    const RecordChange enforcement = key_mode_change(KeyMode::kEnforce);
    state.records = TRY(state.records.with({&enforcement, 1}));
  }
  state.feature_level = command.level;
  return {};
}

const NodeEntry* find_node(const State& state, std::string_view name) {
  for (const auto& [id, node] : state.nodes)
    if (node.name == name) return &node;
  return nullptr;
}

}  // namespace lynxdb::metadata
