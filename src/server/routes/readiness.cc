#include "server/routes/readiness.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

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

std::optional<std::string> StartupWait::check(const ClusterStatus& status) {
  const base::MutexLock lock(mutex_);
  if (is_over_) return std::nullopt;
  if (const std::size_t behind = partitions_catching_up(status); behind > 0)
    return fmt::format("replicas of {} partitions are catching up", behind);
  if (!status.awaited.empty()) {
    const std::string awaited = fmt::format("{}", fmt::join(status.awaited, " and "));
    if (!deadline_) deadline_ = clock_.monotonic() + kAwaitedTimeout;
    if (clock_.monotonic() < *deadline_) return "this node is waiting for " + awaited;
    log_(base::Severity::kWarning,
         fmt::format(
             "this node reports ready without {} after waiting {} s; see `lynxdb cluster status`",
             awaited, kAwaitedTimeout.count()));
  }
  is_over_ = true;
  return std::nullopt;
}

}  // namespace lynxdb::server
