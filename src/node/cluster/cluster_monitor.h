// What a node of a cluster says about itself: its store, and how it stands with the others.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cluster/liveness/link_watch.h"
#include "cluster/membership/metadata_engine.h"
#include "cluster/replica/replica_host.h"
#include "node/cluster/certificate_watch.h"
#include "node/cluster/cluster_problems.h"
#include "node/cluster/cluster_reports.h"
#include "node/store_monitor.h"

namespace lynxdb::node {

// Thread-safe. All must outlive it.
class ClusterMonitor final : public server::StoreMonitor {
 public:
  ClusterMonitor(std::string node_name, node::StoreMonitor& store,
                 cluster::MetadataEngine& metadata, cluster::ReplicaHost& replicas,
                 const ClusterReports& reports, const CertificateWatch& certificates,
                 const cluster::LinkWatch& links, std::vector<std::string> seeds)
      : node_name_(std::move(node_name)),
        store_(store),
        metadata_(metadata),
        replicas_(replicas),
        reports_(reports),
        certificates_(certificates),
        links_(links),
        seeds_(std::move(seeds)) {}

  // Of events and indexes the whole cluster's, else this node's.
  server::StoreStatus status() const override;
  server::Health health() const override;
  std::vector<server::ClusterProblem> problems() const override;
  void write_metrics(metrics::MetricsText& out) const override;
  std::optional<server::ClusterStatus> cluster() const override;

 private:
  // `state` must outlive it.
  ClusterView view_of(const metadata::State& state) const;
  std::set<metadata::PartitionId> unsure_partitions(const metadata::State& state) const;
  std::uint64_t hash_of(const metadata::State& state) const EXCLUDES(mutex_);

  const std::string node_name_;
  node::StoreMonitor& store_;  // Not the interface of that name.
  cluster::MetadataEngine& metadata_;
  cluster::ReplicaHost& replicas_;
  const ClusterReports& reports_;
  const CertificateWatch& certificates_;
  const cluster::LinkWatch& links_;
  const std::vector<std::string> seeds_;
  mutable base::Mutex mutex_;
  // Of the newest state that was asked for.
  mutable metadata::Version hashed_version_ GUARDED_BY(mutex_) = 0;
  mutable std::uint64_t hash_ GUARDED_BY(mutex_) = 0;
};

}  // namespace lynxdb::node
