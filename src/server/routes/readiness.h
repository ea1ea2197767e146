// The readiness probe: whether a node should get traffic, and a rolling restart may move on.
#pragma once

#include <cstddef>

#include "server/metrics/cluster_status.h"

namespace lynxdb::server {

// Partitions that are short of in-sync replicas and have a running replica that is catching up.
// Replicas on unreachable nodes do not count, since waiting would not bring them back.
std::size_t partitions_catching_up(const ClusterStatus& status);

}  // namespace lynxdb::server
