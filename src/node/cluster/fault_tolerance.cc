#include "node/cluster/fault_tolerance.h"

#include <fmt/format.h>

#include <algorithm>

namespace lynxdb::node {

std::size_t failures_survived(const ClusterView& view) {
  if (!view.is_metadata_led || view.metadata_problem) return 0;
  std::ptrdiff_t meta = 0;
  std::ptrdiff_t ingest = 0;
  for (const auto& [id, node] : view.state.nodes) {
    if (!view.hears(id)) continue;
    if (view.voters ? view.voters->contains(node.raft_id) : node.has(metadata::Role::kMeta)) ++meta;
    if (node.has(metadata::Role::kIngest)) ++ingest;
  }
  // With etcd, any one meta node can lead.
  const std::ptrdiff_t meta_needed = view.voters ? (std::ssize(*view.voters) / 2) + 1 : 1;
  std::ptrdiff_t spare = std::min(meta - meta_needed, ingest - std::ptrdiff_t{view.state.min_isr});
  // One replica in sync is enough: placement copies it until min_isr is met.
  const auto is_live = [&](metadata::NodeId node) { return view.hears(node); };
  for (const auto& [id, partition] : view.state.partitions)
    spare = std::min(spare, std::ranges::count_if(partition.copies.isr, is_live) - 1);
  return static_cast<std::size_t>(std::max<std::ptrdiff_t>(spare, 0));
}

std::optional<std::string> lasting_outage(const metadata::State& state,
                                          const ContactsByNode& contacts, bool has_metadata) {
  std::size_t silent = 0;
  std::size_t ingest = 0;
  for (const auto& [id, node] : state.nodes) {
    const auto contact = contacts.find(id);
    const bool is_silent = contact != contacts.end() && contact->second.is_silent;
    if (is_silent) ++silent;
    // Fencing a silent node hands its partitions to the others, which is worth waiting for.
    if (node.has(metadata::Role::kIngest) && (!is_silent || !node.fenced)) ++ingest;
  }
  if (silent == 0 || (has_metadata && ingest >= state.min_isr)) return std::nullopt;
  return fmt::format("there is no answer from {} of {} nodes", silent, state.nodes.size());
}

bool is_replaced(const metadata::State& state, const metadata::NodeEntry& node) {
  return node.fenced && std::ranges::none_of(state.partitions, [&](const auto& entry) {
           return std::ranges::count(entry.second.copies.replicas, node.id) > 0;
         });
}

}  // namespace lynxdb::node
