#include "cluster/placement/placement.h"

#include <utility>

#include "cluster/placement/planner.h"

namespace lynxdb::cluster {
namespace {

using metadata::NodeId;

// Every live follower joins its ISR.
void catch_up(metadata::State& state) {
  for (const auto& [id, partition] : metadata::Partitions(state.partitions)) {
    if (!partition.copies.leader) continue;
    metadata::ChangeIsr command{id, partition.leader_epoch, partition.partition_epoch, {}};
    for (const NodeId node : partition.copies.replicas)
      if (const auto& entry = state.nodes.at(node); !entry.fenced)
        command.isr.push_back({node, entry.epoch});
    if (command.isr.size() == partition.copies.isr.size()) continue;
    if (auto next = metadata::apply_command(state, command)) state = *std::move(next);
  }
}

}  // namespace

std::vector<metadata::Command> plan_placement(const metadata::State& state,
                                              const std::set<metadata::NodeId>& gone,
                                              const PlacementOptions& options) {
  return Planner(state, gone, options).plan();
}

metadata::State placed(metadata::State state, const std::set<NodeId>& gone) {
  // All at once: it is only looked at.
  const PlacementOptions options{.moves_max = state.partitions.size(),
                                 .commands_max = 4 * state.partitions.size() + 16};
  constexpr int kRoundsMax = 64;  // Each moves all; a handful are needed.
  for (int round = 0; round < kRoundsMax; ++round) {
    const auto commands = plan_placement(state, gone, options);
    if (commands.empty()) break;
    for (const metadata::Command& command : commands)
      if (auto next = metadata::apply_command(state, command)) state = *std::move(next);
    catch_up(state);
  }
  return state;
}

}  // namespace lynxdb::cluster
