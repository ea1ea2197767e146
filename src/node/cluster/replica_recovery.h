// Runs what protects a node's events from a bad disk: checkpoints of its logs, elections by log
// comparison, and salvage. Each has its own thread, so that a slow disk or a long restore holds up
// neither of the others.
#pragma once

#include <atomic>

#include "node/cluster/copies.h"
#include "node/cluster/leader_elections.h"
#include "node/cluster/salvage.h"
#include "platform/base/periodic_thread.h"

namespace lynxdb::node {

// For one thread, except for salvage(). The arguments must outlive it.
class ReplicaRecovery {
 public:
  // `copies` is open.
  ReplicaRecovery(const config::ServerConfig& config, io::FileSystem& files,
                  cluster::MetadataEngine& metadata, Copies& copies, const Peers& peers,
                  scan::SegmentOpener& segments, decltype(Salvage::Parts::flush) flush,
                  const NodeLog& log);

  const Salvage& salvage() const { return salvage_; }

  // Once the replicas are served and the peers are watched.
  void start();
  // After Copies::stop_requests(), which interrupts a restore. Idempotent.
  void stop();

 private:
  Copies& copies_;
  LeaderElections elections_;
  Salvage salvage_;
  bool is_started_ = false;
  std::atomic<bool> is_stopping_{false};
  const base::Problems::Registration registration_;
  base::PeriodicThread checkpoint_thread_;
  base::PeriodicThread election_thread_;
  base::PeriodicThread salvage_thread_;
};

}  // namespace lynxdb::node
