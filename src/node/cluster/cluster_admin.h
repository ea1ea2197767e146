// Carries out what a person asks of the cluster: checks it, says what will move, and proposes it.
// The placement loop of the node that leads the metadata does the moving.
#pragma once

#include <chrono>

#include "cluster/liveness/cluster_metadata.h"
#include "cluster/placement/placement.h"
#include "node/cluster/cluster_reports.h"
#include "platform/base/thread_pool.h"
#include "server/cluster/cluster_admin.h"

namespace lynxdb::node {

// Takes the replicas from a stopped node and forgets it. Leaders and the placement loop change the
// same partitions meanwhile, so after a conflict the rest is checked and planned again, until the
// deadline.
Result<server::ClusterPlan> remove_node(cluster::ClusterMetadata& metadata,
                                        const metadata::State& state,
                                        const server::ClusterWish& wish,
                                        cluster::Deadline deadline);

class ClusterAdmin final : public server::ClusterAdmin {
 public:
  // The arguments must outlive it. The destructor waits for what is under way.
  ClusterAdmin(cluster::ClusterMetadata& metadata, const ClusterReports& reports,
               std::chrono::milliseconds timeout)
      : metadata_(metadata), reports_(reports), timeout_(timeout) {}

  void carry_out(server::ClusterWish wish, Done done) override;

 private:
  Result<server::ClusterPlan> carry_out(const server::ClusterWish& wish);
  Result<server::ClusterPlan> rebalance(const metadata::State& state, bool dry_run);
  Result<server::ClusterPlan> drain(const metadata::State& state, const server::ClusterWish& wish);
  Result<server::ClusterPlan> replicate(const metadata::State& state,
                                        const server::ClusterWish& wish);
  Result<server::ClusterPlan> recover(const metadata::State& state,
                                      const server::ClusterWish& wish);

  cluster::ClusterMetadata& metadata_;
  const ClusterReports& reports_;
  const std::chrono::milliseconds timeout_;
  base::ThreadPool pool_{1, 16};
};

}  // namespace lynxdb::node
