// What is wrong with a cluster, in words: for people and machines.
#pragma once

#include <string>
#include <vector>

#include "node/cluster/cluster_reports.h"
#include "node/cluster/cluster_view.h"
#include "server/metrics/cluster_status.h"

namespace lynxdb::node {

// Worst first.
std::vector<server::ClusterProblem> find_problems(const ClusterView& view);
// What these stop, in half a sentence.
std::string effect_of(const ClusterView& view, const PartitionCounts& counts);
// All in one sentence: what is wrong, what that stops, what to do first. "" without problems.
std::string summary_of(const std::vector<server::ClusterProblem>& problems,
                       const std::string& effect);
// Another node may be restarted: nothing is wrong with the others and their copies, though there
// may be fewer nodes than copies, and no node is waiting to become a voter.
bool is_ready_for_restart(const ClusterView& view,
                          const std::vector<server::ClusterProblem>& problems,
                          const PartitionCounts& counts);
// Some learner is about to become a voter. Its replicas can be in sync first, and stopping a voter
// then may cost the quorum.
bool has_pending_promotion(const ClusterView& view);
// Some node that this one hears does not reach it yet, or their link has not proved stable. After a
// restart at a new address, its replicas can be in sync first.
bool has_pending_links(const ClusterView& view, const ReportsByNode& reports);

}  // namespace lynxdb::node
