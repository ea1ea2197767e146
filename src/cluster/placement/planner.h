// One call of plan_placement(). planner.cc keeps partitions replicated, and balancing.cc evens out
// zones, replicas and leaders.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "cluster/placement/placement.h"

namespace lynxdb::cluster {

// The state it works on has what it has decided so far.
class Planner {
 public:
  Planner(const metadata::State& state, const std::set<metadata::NodeId>& gone,
          const PlacementOptions& options);

  std::vector<metadata::Command> plan();

 private:
  using NodeId = metadata::NodeId;
  using PartitionId = metadata::PartitionId;
  using PartitionState = metadata::PartitionState;
  using PartitionsByNode = std::map<NodeId, std::vector<PartitionId>>;
  struct LeaderMove {
    PartitionId partition;
    NodeId from;
    NodeId to;
  };

  bool full() const { return commands_.size() >= options_.commands_max; }
  bool stays(NodeId node) const { return copies_.contains(node); }
  bool refuses(NodeId node) const { return options_.refusing.contains(node); }
  bool drains(const PartitionState& partition) const;
  bool is_settled(const PartitionState& partition) const;
  bool may_move(const PartitionState& partition) const {
    return is_settled(partition) && !drains(partition);
  }

  void count(const PartitionState& partition, int by);
  bool add(PartitionId id, const metadata::Command& command);
  bool assign(PartitionId id, std::vector<NodeId> replicas);
  int zone_mates(NodeId node, const std::vector<NodeId>& replicas) const;
  std::optional<NodeId> emptiest(const std::vector<NodeId>& but) const;
  NodeId next_leader(const std::vector<NodeId>& nodes) const;

  void begin(PartitionId id);
  bool rescue(PartitionId id);
  bool bridge(PartitionId id);
  void repair(PartitionId id);
  void shrink(PartitionId id);
  void relieve_refusing();
  void forget_drained();

  std::size_t free_moves() const;
  void spread_over_zones();
  void balance_copies();
  bool move_one();
  bool move_between(NodeId from, NodeId to, const std::vector<PartitionId>& partitions);
  void balance_leaders();
  bool move_one_leader();
  std::vector<LeaderMove> path_to_less_burdened(NodeId from, const PartitionsByNode& led);
  static std::vector<LeaderMove> chain_to(NodeId last,
                                          const std::map<NodeId, LeaderMove>& reached_by);

  metadata::State state_;
  const PlacementOptions options_;
  std::set<NodeId> live_;        // Those that may be given copies.
  std::set<NodeId> draining_;    // Or no longer ingest nodes; of those that are not gone.
  std::map<NodeId, int> zones_;  // Numbered. Only live or fenced ingest nodes that have one.
  // Of each node that is not gone.
  std::map<NodeId, int> copies_;
  std::map<NodeId, int> leads_;
  std::map<NodeId, int> moving_away_;  // Copies of this plan that a new one will replace.
  std::size_t moving_ = 0;    // Partitions that are not settled, or will not be by this plan.
  std::size_t wanted_ = 0;    // Copies of each partition, on nodes that are not gone.
  std::size_t complete_ = 0;  // What that will be again once all members are back.
  std::vector<metadata::Command> commands_;
};

}  // namespace lynxdb::cluster
