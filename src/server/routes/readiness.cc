#include "server/routes/readiness.h"

#include <algorithm>
#include <set>
#include <string>

namespace lynxdb::server {

std::size_t partitions_catching_up(const ClusterStatus& status) {
  std::set<std::string> running;
  for (const ClusterNodeStatus& node : status.nodes)
    if (node.is_alive && !node.is_silent) running.insert(node.name);
  const auto is_catching_up = [&](const ClusterPartitionStatus& partition) {
    // A partition that is only being moved has all the replicas it needs. One without a leader has
    // nothing to catch up with.
    if (partition.isr.size() >= status.replication_factor || partition.leader.empty()) return false;
    return std::ranges::any_of(partition.replicas, [&](const std::string& node) {
      return running.contains(node) &&
             std::ranges::find(partition.isr, node) == partition.isr.end();
    });
  };
  return static_cast<std::size_t>(std::ranges::count_if(status.partitions, is_catching_up));
}

}  // namespace lynxdb::server
