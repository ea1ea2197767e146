// Moves that even out zones, replicas and leaders. A move only adds the new replica: shrink()
// removes the old one once all are in sync.
#include <deque>
#include <ranges>
#include <tuple>
#include <utility>

#include "cluster/placement/planner.h"

namespace lynxdb::cluster {

std::size_t Planner::free_moves() const {
  const auto moving = static_cast<std::size_t>(std::ranges::count_if(
      state_.partitions, [&](const auto& entry) { return !may_move(entry.second); }));
  return options_.moves_max - std::min(options_.moves_max, moving);
}

void Planner::spread_over_zones() {
  if (zones_.empty()) return;
  std::size_t moves = free_moves();
  for (const auto& [id, partition] : metadata::Partitions(state_.partitions)) {
    if (moves == 0 || full()) return;
    std::vector<NodeId> replicas = partition.copies.replicas;
    int most_mates = 0;
    for (const NodeId node : replicas)
      most_mates = std::max(most_mates, zone_mates(node, replicas));
    if (most_mates == 0 || !may_move(partition)) continue;
    const auto to = emptiest(replicas);
    if (!to || refuses(*to) || zone_mates(*to, replicas) >= most_mates) continue;
    replicas.push_back(*to);
    if (assign(id, std::move(replicas))) --moves;
  }
}

void Planner::balance_copies() {
  std::size_t moves = free_moves();
  while (moves > 0 && !full() && move_one()) --moves;
}

// From the fullest node to the emptiest one that the zones allow.
bool Planner::move_one() {
  PartitionsByNode held;
  for (const auto& [id, partition] : state_.partitions)
    if (may_move(partition))
      for (const NodeId node : partition.copies.replicas) held[node].push_back(id);
  const auto remaining = [&](NodeId node) { return copies_.at(node) - moving_away_[node]; };
  std::vector<NodeId> givers(live_.begin(), live_.end());
  std::vector<NodeId> takers = givers;
  std::erase_if(takers, [&](NodeId node) { return refuses(node); });
  std::ranges::sort(givers, {}, [&](NodeId node) { return std::pair(-remaining(node), node); });
  std::ranges::sort(
      takers, {}, [&](NodeId node) { return std::tuple(copies_.at(node), leads_.at(node), node); });
  for (const NodeId to : takers) {
    for (const NodeId from : givers) {
      if (remaining(from) < copies_.at(to) + 2) break;
      if (move_between(from, to, held[from])) return true;
    }
  }
  return false;
}

bool Planner::move_between(NodeId from, NodeId to, const std::vector<PartitionId>& partitions) {
  for (const PartitionId id : partitions) {
    std::vector<NodeId> replicas = state_.partitions.at(id).copies.replicas;
    if (std::ranges::contains(replicas, to)) continue;
    replicas.push_back(to);
    // Otherwise shrink() would remove a replica in the zone of `to`, not that of `from`.
    if (zone_mates(to, replicas) > zone_mates(from, replicas)) continue;
    if (!assign(id, std::move(replicas))) continue;
    ++moving_away_[from];
    return true;
  }
  return false;
}

void Planner::balance_leaders() {
  for (std::size_t moves = 0; moves < options_.moves_max && !full(); ++moves)
    if (!move_one_leader()) return;
}

// From the node that leads most, if another leads at least two fewer. Where the two share no
// partition, others between them pass on what they get.
bool Planner::move_one_leader() {
  std::vector<NodeId> nodes;
  for (const auto& [node, count] : leads_) nodes.push_back(node);
  std::ranges::sort(nodes, {}, [&](NodeId node) { return std::pair(-leads_[node], node); });
  PartitionsByNode led;
  for (const auto& [id, partition] : state_.partitions)
    if (partition.copies.leader && may_move(partition)) led[*partition.copies.leader].push_back(id);
  for (const NodeId from : nodes) {
    if (leads_[from] < leads_[nodes.back()] + 2) break;
    const std::vector<LeaderMove> moves = path_to_less_burdened(from, led);
    if (moves.empty()) continue;
    // The last first: however many are refused, nobody gets more than it had or passes on.
    for (const LeaderMove& move : std::views::reverse(moves)) {
      const auto epoch = state_.partitions.at(move.partition).leader_epoch;
      if (!add(move.partition, metadata::MoveLeader{move.partition, epoch, move.to})) return false;
    }
    return true;
  }
  return false;
}

// The shortest chain of moves, by breadth-first search.
std::vector<Planner::LeaderMove> Planner::path_to_less_burdened(NodeId from,
                                                                const PartitionsByNode& led) {
  std::map<NodeId, LeaderMove> reached_by;
  std::deque<NodeId> open = {from};
  while (!open.empty()) {
    const NodeId node = open.front();
    open.pop_front();
    const auto partitions = led.find(node);
    if (partitions == led.end()) continue;
    for (const PartitionId id : partitions->second) {
      for (const NodeId next : state_.partitions.at(id).copies.isr) {
        if (next == from || !leads_.contains(next) || refuses(next)) continue;
        if (!reached_by.try_emplace(next, LeaderMove{id, node, next}).second) continue;
        if (leads_[from] >= leads_[next] + 2) return chain_to(next, reached_by);
        open.push_back(next);
      }
    }
  }
  return {};
}

std::vector<Planner::LeaderMove> Planner::chain_to(NodeId last,
                                                   const std::map<NodeId, LeaderMove>& reached_by) {
  std::vector<LeaderMove> moves;
  for (auto step = reached_by.find(last); step != reached_by.end();
       step = reached_by.find(step->second.from))
    moves.push_back(step->second);
  std::ranges::reverse(moves);
  return moves;
}

}  // namespace lynxdb::cluster
