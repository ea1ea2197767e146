// Whether what clients write can be committed at all, or so many nodes are away that it is better
// to say so than to let them wait.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "cluster/liveness/cluster_metadata.h"
#include "cluster/replica/replica_host.h"
#include "node/cluster/cluster_reports.h"
#include "platform/base/error.h"
#include "platform/base/mutex.h"

namespace lynxdb::node {

// Thread-safe. All must outlive it.
class WriteProspects {
 public:
  WriteProspects(cluster::ClusterMetadata& metadata, const cluster::ReplicaHost& replicas,
                 std::string own_name)
      : metadata_(metadata), replicas_(replicas), own_name_(std::move(own_name)) {}

  // Why no write can succeed for now, if so. To be asked while writes wait: it has to have been so
  // for a while.
  std::optional<Error> hopeless();
  // Who takes no events.
  void set_refusals(Refusals refusals) EXCLUDES(mutex_);
  // Whether another node could lead the partition, and would take its events.
  bool others_may_lead(metadata::PartitionId partition) const EXCLUDES(mutex_);

 private:
  std::optional<Error> cut_off();
  std::optional<Error> too_few_nodes();

  cluster::ClusterMetadata& metadata_;
  const cluster::ReplicaHost& replicas_;
  const std::string own_name_;
  std::atomic<std::int64_t> first_asked_ms_{0};
  std::atomic<std::int64_t> too_few_since_ms_{0};
  std::atomic<std::int64_t> too_few_seen_ms_{0};
  mutable base::Mutex mutex_;
  Refusals refusals_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::node
