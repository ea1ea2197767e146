#include "node/cluster/zone_problem.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace lynxdb::node {
namespace {

using ZoneProblem = std::optional<server::ClusterProblem>;
using CountsByZone = std::map<std::string_view, std::size_t>;

ZoneProblem make_zone_problem(std::string message, std::string advice) {
  return server::ClusterProblem{.cause = std::string(kZonesCause),
                                .node = {},
                                .since_ns = {},
                                .message = std::move(message),
                                .advice = std::move(advice)};
}

// Of the nodes for which `counts` is true.
template <typename Predicate>
CountsByZone nodes_by_zone(const metadata::State& state, Predicate counts) {
  CountsByZone zones;
  for (const auto& [id, node] : state.nodes)
    if (counts(node)) ++zones[node.zone];
  return zones;
}

ZoneProblem unlabelled_nodes(const metadata::State& state) {
  constexpr std::size_t kNamesMax = 5;
  std::vector<std::string_view> names;
  for (const auto& [id, node] : state.nodes)
    if (node.zone.empty()) names.emplace_back(node.name);
  if (names.empty()) return std::nullopt;
  std::ranges::sort(names);
  const std::size_t omitted = names.size() - std::min(names.size(), kNamesMax);
  names.resize(names.size() - omitted);
  return make_zone_problem(fmt::format("cluster.zone is not set on {}{}", fmt::join(names, ", "),
                                       omitted > 0 ? fmt::format(" and {} more", omitted) : ""),
                           "set cluster.zone on all nodes, or on none");
}

ZoneProblem metadata_at_risk(const ClusterView& view) {
  const CountsByZone zones = nodes_by_zone(view.state, [&](const metadata::NodeEntry& node) {
    return view.voters ? view.voters->contains(node.raft_id) : node.has(metadata::Role::kMeta);
  });
  for (const auto& [zone, count] : zones) {
    if (!view.voters && zones.size() == 1)
      return make_zone_problem(
          fmt::format("losing zone {} would stop the cluster: it has all meta nodes", zone),
          "run meta nodes in at least two zones");
    if (view.voters && 2 * count >= view.voters->size())
      return make_zone_problem(
          fmt::format("losing zone {} would stop the cluster: it has {} of {} metadata voters",
                      zone, count, view.voters->size()),
          "run meta nodes in at least three zones");
  }
  return std::nullopt;
}

// What prevents a placement that survives, if anything.
std::string advice_for_replicas(const metadata::State& state) {
  if (state.replication_factor <= state.min_isr)
    return "make the replication factor higher than min_isr with `lynxdb cluster replication`";
  const CountsByZone zones = nodes_by_zone(state, [](const metadata::NodeEntry& node) {
    return node.has(metadata::Role::kIngest) && !node.draining && !node.fenced;
  });
  const std::size_t per_zone_max = state.replication_factor - state.min_isr;
  std::size_t room = 0;
  for (const auto& [zone, count] : zones) room += std::min(count, per_zone_max);
  if (room >= state.replication_factor) return "wait for the replicas to move";
  return fmt::format("run ingest nodes in more zones: a zone may hold at most {} of {} replicas",
                     per_zone_max, state.replication_factor);
}

ZoneProblem partitions_at_risk(const metadata::State& state) {
  CountsByZone stopped;
  for (const auto& [id, partition] : state.partitions) {
    const auto& replicas = partition.copies.replicas;
    CountsByZone held;
    for (const metadata::NodeId node : replicas) ++held[state.nodes.at(node).zone];
    for (const auto& [zone, count] : held)
      if (replicas.size() - count < state.min_isr) ++stopped[zone];
  }
  if (stopped.empty()) return std::nullopt;
  const auto worst = std::ranges::max_element(stopped, {}, &CountsByZone::value_type::second);
  return make_zone_problem(
      fmt::format("losing zone {} would leave {} of {} partitions with too few replicas for "
                  "min_isr {}",
                  worst->first, worst->second, state.partitions.size(), state.min_isr),
      advice_for_replicas(state));
}

}  // namespace

std::optional<server::ClusterProblem> zone_problem(const ClusterView& view) {
  const auto has_zone = [](const auto& entry) { return !entry.second.zone.empty(); };
  if (std::ranges::none_of(view.state.nodes, has_zone)) return std::nullopt;
  if (auto problem = unlabelled_nodes(view.state)) return problem;
  if (auto problem = metadata_at_risk(view)) return problem;
  return partitions_at_risk(view.state);
}

}  // namespace lynxdb::node
