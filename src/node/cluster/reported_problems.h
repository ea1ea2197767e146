// Merges the problems that each node reports about itself (base/problems.h) into one list.
#pragma once

#include <string>
#include <vector>

#include "node/cluster/cluster_view.h"
#include "server/metrics/cluster_status.h"

namespace lynxdb::node {

// This node's problems, then those of the nodes that answer it. A node's message begins with
// "NAME: ". A cluster-wide cause is taken from the first node that reports it.
std::vector<server::ClusterProblem> reported_problems(const ClusterView& view);

// The messages, joined by "; ". One that several nodes report appears once, after all their names.
std::string joined_messages(const std::vector<server::ClusterProblem>& problems);

}  // namespace lynxdb::node
