// Whether the cluster would keep accepting events after losing any one zone.
#pragma once

#include <optional>
#include <string_view>

#include "node/cluster/cluster_view.h"
#include "server/metrics/cluster_status.h"

namespace lynxdb::node {

inline constexpr std::string_view kZonesCause = "zones";

// The first reason why it would not. Empty if it would, or if no node has a zone.
std::optional<server::ClusterProblem> zone_problem(const ClusterView& view);

}  // namespace lynxdb::node
