#include "consensus/metadata/transitions.h"

#include <string_view>

namespace lynxdb::metadata {
namespace {

std::string_view partition_step_fault(const PartitionState& before, const PartitionState& after) {
  if (after.flushed_offset < before.flushed_offset) return "its flushed offset fell";
  if (after.leader_epoch < before.leader_epoch) return "its leader epoch fell";
  if (after.partition_epoch < before.partition_epoch) return "its partition epoch fell";
  if (after.leader_epoch == before.leader_epoch && after.copies.leader != before.copies.leader)
    return "its leader changed within an epoch";
  if (after.partition_epoch == before.partition_epoch && after.copies.isr != before.copies.isr)
    return "its in-sync replicas changed within an epoch";
  return "";
}

}  // namespace

std::string find_transition_fault(const State& before, const State& after) {
  if (after.feature_level < before.feature_level) return "the feature level fell";
  if (after.next_segment_id < before.next_segment_id) return "segment ids would be used again";
  for (const auto& [id, partition] : before.partitions) {
    const auto next = after.partitions.find(id);
    const std::string_view fault = next == after.partitions.end()
                                       ? "it is gone"
                                       : partition_step_fault(partition, next->second);
    if (!fault.empty())
      return "partition " + std::to_string(id.value()) + ": " + std::string(fault);
  }
  for (const auto& [id, node] : before.nodes) {
    const auto next = after.nodes.find(id);
    if (next == after.nodes.end() || next->second.epoch > node.epoch) continue;
    if (next->second.epoch < node.epoch || next->second.incarnation != node.incarnation)
      return "node " + node.name + ": an epoch is used again";
  }
  return "";
}

}  // namespace lynxdb::metadata
