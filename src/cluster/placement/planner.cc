#include "cluster/placement/planner.h"

#include <string_view>
#include <tuple>
#include <utility>

#include "platform/base/check.h"

namespace lynxdb::cluster {
namespace {

std::set<metadata::NodeId> replica_holders(const metadata::State& state) {
  std::set<metadata::NodeId> holders;
  for (const auto& [id, partition] : state.partitions)
    holders.insert(partition.copies.replicas.begin(), partition.copies.replicas.end());
  return holders;
}

}  // namespace

Planner::Planner(const metadata::State& state, const std::set<NodeId>& gone,
                 const PlacementOptions& options)
    : state_(state), options_(options) {
  const std::set<NodeId> holders = replica_holders(state_);
  std::map<std::string_view, int> zone_numbers;
  std::size_t members = 0;
  for (const auto& [id, node] : state_.nodes) {
    const bool is_ingest = node.has(metadata::Role::kIngest);
    if (!is_ingest && !holders.contains(id)) continue;
    const bool is_leaving = node.draining || !is_ingest;
    members += is_leaving ? 0 : 1;
    if (gone.contains(id)) continue;
    copies_[id] = leads_[id] = 0;
    if (is_leaving) {
      draining_.insert(id);
      continue;
    }
    if (!node.fenced) live_.insert(id);
    if (node.zone.empty()) continue;
    const auto next_number = static_cast<int>(zone_numbers.size());
    zones_[id] = zone_numbers.try_emplace(node.zone, next_number).first->second;
  }
  wanted_ = std::min<std::size_t>(state_.replication_factor, copies_.size() - draining_.size());
  complete_ = std::min<std::size_t>(state_.replication_factor, members);
  for (const auto& [id, partition] : state_.partitions) {
    count(partition, 1);
    moving_ += partition.copies.replicas.empty() || is_settled(partition) ? 0 : 1;
  }
}

std::vector<metadata::Command> Planner::plan() {
  for (const auto& [id, partition] : metadata::Partitions(state_.partitions)) {
    if (full()) break;
    partition.copies.replicas.empty() ? begin(id) : repair(id);
  }
  relieve_refusing();
  spread_over_zones();
  const bool balances = options_.balances || state_.rebalance_wanted;
  if (balances && !full()) balance_copies();
  if (balances && !full()) balance_leaders();
  if (commands_.empty() && state_.rebalance_wanted && moving_ == 0)
    commands_.emplace_back(metadata::WantRebalance{false});
  forget_drained();
  return std::move(commands_);
}

bool Planner::drains(const PartitionState& partition) const {
  return std::ranges::any_of(partition.copies.replicas,
                             [&](NodeId node) { return draining_.contains(node); });
}

bool Planner::is_settled(const PartitionState& partition) const {
  const auto& copies = partition.copies;
  const auto staying = static_cast<std::size_t>(
      std::ranges::count_if(copies.replicas, [&](NodeId node) { return stays(node); }));
  return staying == wanted_ && copies.isr.size() == wanted_ && copies.leader;
}

void Planner::count(const PartitionState& partition, int by) {
  for (const NodeId node : partition.copies.replicas)
    if (stays(node)) copies_[node] += by;
  if (partition.copies.leader && stays(*partition.copies.leader))
    leads_[*partition.copies.leader] += by;
}

// Takes the command into the plan when the state takes it.
bool Planner::add(PartitionId id, const metadata::Command& command) {
  auto next = metadata::apply_command(state_, command);
  if (!next) return false;
  LYNXDB_CHECK(next->partitions.at(id).partition_epoch != state_.partitions.at(id).partition_epoch);
  count(state_.partitions.at(id), -1);
  state_ = *std::move(next);
  count(state_.partitions.at(id), 1);
  commands_.push_back(command);
  return true;
}

bool Planner::assign(PartitionId id, std::vector<NodeId> replicas) {
  const auto epoch = state_.partitions.at(id).partition_epoch;
  return add(id, metadata::AssignReplicas{id, epoch, std::move(replicas)});
}

// How many of the other replicas are in the node's zone and will stay there.
int Planner::zone_mates(NodeId node, const std::vector<NodeId>& replicas) const {
  const auto own = zones_.find(node);
  if (own == zones_.end()) return 0;
  return static_cast<int>(std::ranges::count_if(replicas, [&](NodeId other) {
    const auto zone = zones_.find(other);
    return other != node && zone != zones_.end() && zone->second == own->second;
  }));
}

// The live node that should get the next replica: in the least used zone, with the fewest replicas,
// then the fewest leaders. One that takes no events only when there is no other.
std::optional<metadata::NodeId> Planner::emptiest(const std::vector<NodeId>& but) const {
  std::optional<NodeId> best;
  std::tuple<bool, int, int, int> least;
  for (const NodeId node : live_) {
    if (std::ranges::contains(but, node)) continue;
    const std::tuple burden(refuses(node), zone_mates(node, but), copies_.at(node),
                            leads_.at(node));
    if (best && burden >= least) continue;
    best = node;
    least = burden;
  }
  return best;
}

// Of the nodes, which have copies that may lead, the one that should.
metadata::NodeId Planner::next_leader(const std::vector<NodeId>& nodes) const {
  const auto burden = [&](NodeId node) {
    return std::tuple(refuses(node), draining_.contains(node), leads_.at(node));
  };
  return *std::ranges::min_element(nodes, {}, burden);
}

void Planner::begin(PartitionId id) {
  if (live_.size() < std::max<std::size_t>(1, state_.min_isr)) return;
  std::vector<NodeId> replicas;
  while (replicas.size() < wanted_) {
    const auto next = emptiest(replicas);
    if (!next) break;
    replicas.push_back(*next);
  }
  // The first leads.
  std::iter_swap(replicas.begin(), std::ranges::find(replicas, next_leader(replicas)));
  (void)assign(id, std::move(replicas));
}

// True when the partition got copies because too few of its nodes live to commit anything. Those
// of the others stay named: one too many goes later.
bool Planner::rescue(PartitionId id) {
  std::vector<NodeId> replicas = state_.partitions.at(id).copies.replicas;
  const auto before = replicas.size();
  auto live = static_cast<std::size_t>(
      std::ranges::count_if(replicas, [&](NodeId node) { return !state_.nodes.at(node).fenced; }));
  for (; live > 0 && live < state_.min_isr; ++live) {
    const auto next = emptiest(replicas);
    if (!next) break;
    replicas.push_back(*next);
  }
  return replicas.size() > before && assign(id, std::move(replicas));
}

// True when the partition got a copy that its leader can reach. shrink() removes one later.
bool Planner::bridge(PartitionId id) {
  const metadata::Replication& copies = state_.partitions.at(id).copies;
  const auto is_badly_linked = [&](NodeId node) { return options_.badly_linked.contains(node); };
  if (!copies.leader || copies.isr.size() != 1 || copies.replicas.size() < 2 ||
      !std::ranges::all_of(copies.replicas, is_badly_linked))
    return false;
  const auto next = emptiest({options_.badly_linked.begin(), options_.badly_linked.end()});
  if (!next) return false;
  std::vector<NodeId> replicas = copies.replicas;
  replicas.push_back(*next);
  return assign(id, std::move(replicas));
}

// Copies of gone nodes are replaced; what is too many goes once the others are complete.
void Planner::repair(PartitionId id) {
  if (rescue(id) || bridge(id)) return;
  const PartitionState& partition = state_.partitions.at(id);
  std::vector<NodeId> replicas = partition.copies.replicas;
  std::erase_if(replicas, [&](NodeId node) { return !stays(node); });
  const std::size_t kept = replicas.size();
  std::size_t lasting = kept;
  for (const NodeId node : replicas) lasting -= draining_.contains(node) ? 1 : 0;
  // What is only to be moved away has time; what lacks copies has not.
  const bool only_moves = kept >= wanted_ && kept == partition.copies.replicas.size();
  if (only_moves && lasting < wanted_ && is_settled(partition)) {
    if (moving_ >= options_.moves_max) return;
    ++moving_;
  }
  for (; lasting < wanted_; ++lasting) {
    const auto next = emptiest(replicas);
    if (!next) break;
    replicas.push_back(*next);
  }
  const bool is_new = replicas.size() > kept;
  // A copy that nobody replaces stays named: its node may come back with it.
  const bool drops = kept < partition.copies.replicas.size() && lasting >= complete_;
  if (is_new || drops) {
    if (drops && assign(id, replicas)) return;
    // Or it is one of the few complete ones: until the new copies are complete, too.
    for (const NodeId node : partition.copies.replicas)
      if (!std::ranges::contains(replicas, node)) replicas.push_back(node);
    if (is_new) (void)assign(id, std::move(replicas));
  } else if (wanted_ > 0 && replicas.size() > wanted_) {
    shrink(id);
  }
}

// From a node that drains, else from the most used zone and its fullest node, once all copies are
// complete. A leader hands over first.
void Planner::shrink(PartitionId id) {
  const auto& copies = state_.partitions.at(id).copies;
  std::vector<NodeId> staying = copies.replicas;
  std::erase_if(staying, [&](NodeId node) { return !stays(node); });
  // A node with a slow disk is kept out of the ISR, so waiting for it would never end.
  const auto is_left_out = [&](NodeId node) {
    return refuses(node) && !std::ranges::contains(copies.isr, node);
  };
  const auto left_out = static_cast<std::size_t>(std::ranges::count_if(staying, is_left_out));
  if (copies.isr.size() + left_out < staying.size() || !copies.leader) return;
  const auto lasting = static_cast<std::size_t>(
      std::ranges::count_if(copies.isr, [&](NodeId node) { return !draining_.contains(node); }));
  if (left_out > 0 && lasting < wanted_) return;
  const auto weight = [&](NodeId node) {
    return std::tuple(is_left_out(node), draining_.contains(node), zone_mates(node, staying),
                      copies_.at(node), node != copies.leader);
  };
  const NodeId fullest = *std::ranges::max_element(staying, {}, weight);
  if (copies.leader == fullest) {
    std::vector<NodeId> others = copies.isr;
    std::erase(others, fullest);
    const auto epoch = state_.partitions.at(id).leader_epoch;
    (void)add(id, metadata::MoveLeader{id, epoch, next_leader(others)});
    return;  // The new leader's copies count anew: next time.
  }
  std::vector<NodeId> replicas = copies.replicas;
  std::erase(replicas, fullest);
  (void)assign(id, std::move(replicas));
}

// Each moment costs writes: not a few at a time, as for balance.
void Planner::relieve_refusing() {
  if (options_.refusing.empty()) return;
  for (const auto& [id, partition] : metadata::Partitions(state_.partitions)) {
    if (full()) return;
    const auto& copies = partition.copies;
    if (!copies.leader || !refuses(*copies.leader)) continue;
    std::vector<NodeId> others = copies.isr;
    std::erase_if(others, [&](NodeId node) { return refuses(node) || !stays(node); });
    if (others.empty()) continue;
    (void)add(id, metadata::MoveLeader{id, partition.leader_epoch, next_leader(others)});
  }
}

void Planner::forget_drained() {
  const std::set<NodeId> holders = replica_holders(state_);
  for (const auto& [id, node] : state_.nodes) {
    if (full()) return;
    if (node.draining && node.fenced && !holders.contains(id))
      commands_.emplace_back(metadata::RemoveNode{id});
  }
}

}  // namespace lynxdb::cluster
