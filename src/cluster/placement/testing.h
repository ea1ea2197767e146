// For tests: commands that nodes would propose, and a check of layouts that shares no code with the
// planner.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "consensus/metadata/command.h"

namespace lynxdb::cluster::testing {

// Its Raft member has the same number as the node.
inline std::vector<metadata::Command> joining_commands(metadata::NodeId id, std::uint8_t roles,
                                                       const std::string& zone) {
  metadata::RegisterNode node;
  node.name = "node-" + std::to_string(id.value());
  node.roles = roles;
  node.raft_id = id.value();
  node.cluster_address = node.name + ".example.com:9400";
  node.http_address = node.name + ".example.com:3100";
  return {node, metadata::SetZone{id, 1, zone}, metadata::UnfenceNode{id, 1}};
}

// What leaders propose once all live followers have caught up.
inline std::vector<metadata::ChangeIsr> catch_up_commands(const metadata::State& state) {
  std::vector<metadata::ChangeIsr> commands;
  for (const auto& [id, partition] : state.partitions) {
    metadata::ChangeIsr change{id, partition.leader_epoch, partition.partition_epoch, {}};
    for (const metadata::NodeId node : partition.copies.replicas)
      if (!state.nodes.at(node).fenced) change.isr.push_back({node, state.nodes.at(node).epoch});
    if (partition.copies.leader && change.isr.size() > partition.copies.isr.size())
      commands.push_back(std::move(change));
  }
  return commands;
}

// Replicas per zone, descending, if they are dealt out to the zones in turn.
inline std::vector<std::size_t> even_spread(
    const std::map<std::string, std::vector<metadata::NodeId>>& zones, std::size_t replicas) {
  std::vector<std::size_t> spread;
  for (std::size_t turn = 0, left = replicas; turn < replicas; ++turn) {
    std::size_t place = 0;
    for (const auto& [zone, nodes] : zones) {
      if (left == 0 || nodes.size() <= turn) continue;
      if (place == spread.size()) spread.push_back(0);
      ++spread[place++];
      --left;
    }
  }
  return spread;
}

// Empty if every partition is in sync on live ingest nodes and spread as evenly as their zones
// allow, and nodes in one zone differ by at most one replica.
inline std::string find_layout_fault(const metadata::State& state) {
  std::map<std::string, std::vector<metadata::NodeId>> zones;
  std::map<metadata::NodeId, std::string> zone_of;
  for (const auto& [id, node] : state.nodes) {
    if (node.fenced || node.draining || !node.has(metadata::Role::kIngest)) continue;
    zone_of[id] = node.zone.empty() ? node.name : node.zone;
    zones[zone_of[id]].push_back(id);
  }
  std::map<metadata::NodeId, int> load;
  for (const auto& [id, partition] : state.partitions) {
    const std::string name = "partition " + std::to_string(id.value());
    std::map<std::string, std::size_t> held;
    for (const metadata::NodeId node : partition.copies.replicas) {
      if (!zone_of.contains(node)) return name + " is on " + state.nodes.at(node).name;
      ++held[zone_of[node]];
      ++load[node];
    }
    if (partition.copies.isr.size() != partition.copies.replicas.size()) return name + " lags";
    std::vector<std::size_t> spread;
    spread.reserve(held.size());
    for (const auto& [zone, count] : held) spread.push_back(count);
    std::ranges::sort(spread, std::greater<>());
    if (spread != even_spread(zones, state.replication_factor)) return name + " is badly spread";
  }
  for (const auto& [zone, nodes] : zones) {
    const auto [least, most] =
        std::ranges::minmax(nodes, {}, [&](metadata::NodeId node) { return load[node]; });
    if (load[most] > load[least] + 1) return "zone " + zone + " is unbalanced";
  }
  return "";
}

}  // namespace lynxdb::cluster::testing
