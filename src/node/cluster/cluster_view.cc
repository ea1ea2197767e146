#include "node/cluster/cluster_view.h"

#include <algorithm>

namespace lynxdb::node {

using metadata::NodeId;

const Contact* ClusterView::contact(NodeId node) const {
  const auto found = contacts.find(node);
  return found == contacts.end() ? nullptr : &found->second;
}

bool ClusterView::hears(NodeId node) const {
  const auto entry = state.nodes.find(node);
  if (entry == state.nodes.end() || entry->second.fenced) return false;
  if (links.withdrawn.contains(node)) return false;
  if (entry->second.name == own_name) return has_lease;
  const Contact* const known = contact(node);
  return known == nullptr || !known->is_silent;
}

const storage::Trouble* ClusterView::trouble_of(NodeId node) const {
  const auto entry = state.nodes.find(node);
  if (entry != state.nodes.end() && entry->second.name == own_name)
    return trouble ? &*trouble : nullptr;
  const Contact* const known = contact(node);
  if (known == nullptr || !known->trouble) return nullptr;
  return known->trouble->cause == storage::kSlowDisk ? nullptr : &*known->trouble;
}

bool ClusterView::hears_anybody() const {
  return std::ranges::any_of(contacts, [](const auto& entry) { return !entry.second.is_silent; });
}

bool ClusterView::is_shut_out() const {
  const auto own = certificate_faults.find(own_name);
  if (own == certificate_faults.end() || !own->second.since_ns) return false;
  return !has_lease || !hears_anybody();
}

bool ClusterView::is_hampered_by_links() const {
  const metadata::NodeEntry* const own = metadata::find_node(state, own_name);
  if (own != nullptr && links.withdrawn.contains(own->id)) return true;
  return std::ranges::any_of(state.partitions, [&](const auto& entry) {
    const auto& leader = entry.second.copies.leader;
    return leader && links.broken.contains(*leader) && links.broken.at(*leader).is_overdue;
  });
}

bool ClusterView::is_stopped_by_links() const {
  if (!is_hampered_by_links()) return false;
  const metadata::NodeEntry* const own = metadata::find_node(state, own_name);
  if (own != nullptr && links.withdrawn.contains(own->id)) return true;
  bool reaches_a_leader = false;
  for (const auto& [id, partition] : state.partitions) {
    if (!partition.copies.leader) continue;
    const auto link = links.broken.find(*partition.copies.leader);
    if (link == links.broken.end() || !link->second.is_overdue)
      reaches_a_leader = true;
    else if (!link->second.is_peer_isolated)
      return true;
  }
  return !reaches_a_leader;
}

std::optional<std::int64_t> ClusterView::heard_ns(NodeId node) const {
  const Contact* const known = contact(node);
  if (known == nullptr || !known->heard_ms) return std::nullopt;
  return wall_ns - (now_ms - *known->heard_ms) * 1'000'000;
}

std::size_t members_with_copies(const metadata::State& state) {
  return static_cast<std::size_t>(std::ranges::count_if(state.nodes, [](const auto& entry) {
    return entry.second.has(metadata::Role::kIngest) && !entry.second.draining;
  }));
}

PartitionCounts count_partitions(const ClusterView& view) {
  PartitionCounts counts;
  const metadata::State& state = view.state;
  const std::size_t possible =
      std::min<std::size_t>(members_with_copies(state), state.replication_factor);
  const auto has_moved = [&](NodeId leader) {
    return view.is_left_behind() && state.nodes.at(leader).name == view.own_name;
  };
  for (const auto& [id, partition] : state.partitions) {
    const metadata::Replication& copies = partition.copies;
    const bool is_led = view.is_metadata_led && copies.leader &&
                        (view.hears(*copies.leader) || has_moved(*copies.leader));
    const auto in_sync = static_cast<std::size_t>(
        std::ranges::count_if(copies.isr, [&](NodeId node) { return view.hears(node); }));
    const bool is_stopped = !is_led || in_sync < state.min_isr;
    const bool takes_events = !is_stopped && view.trouble_of(*copies.leader) == nullptr;
    ++counts.total;
    counts.leaderless += is_led ? 0 : 1;
    counts.under_min_isr += in_sync < state.min_isr ? 1 : 0;
    counts.under_replicated += in_sync < state.replication_factor ? 1 : 0;
    counts.stopped += is_stopped ? 1 : 0;
    counts.refusing += takes_events ? 0 : 1;
    counts.unreadable += is_led && !view.unsure_partitions.contains(id) ? 0 : 1;
    counts.incomplete += in_sync < possible ? 1 : 0;
    counts.vulnerable += takes_events && in_sync == state.min_isr ? 1 : 0;
  }
  return counts;
}

}  // namespace lynxdb::node
