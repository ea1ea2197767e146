// How many more nodes a cluster can lose, and whether it has already lost too many. Pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "node/cluster/cluster_view.h"

namespace lynxdb::node {

// How many nodes, whichever they are, may fail at once so that writes and queries still resume by
// themselves.
std::size_t failures_survived(const ClusterView& view);

// Why no failover can come, if so many nodes are down. A query need not wait for one then.
std::optional<std::string> lasting_outage(const metadata::State& state,
                                          const ContactsByNode& contacts, bool has_metadata);

// The node is fenced, and no partition has a replica on it any more.
bool is_replaced(const metadata::State& state, const metadata::NodeEntry& node);

}  // namespace lynxdb::node
