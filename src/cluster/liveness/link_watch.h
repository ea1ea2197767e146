// Probes this node's links to all others, and keeps their LinkTable. While the node is withdrawn,
// this passes on its leadership of the metadata, and fitness() stops its heartbeats.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/liveness/link_table.h"
#include "cluster/membership/metadata_engine.h"
#include "cluster/rpc/probe_calls.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"
#include "platform/base/problems.h"

namespace lynxdb::cluster {

struct LinkWatchOptions {
  std::string own_name;
  ClusterTlsPtr tls{};
  Network* network = &grpc_network();
  std::function<bool()> has_lease;
  std::function<bool()> is_fit;  // The node's log works.
  std::function<void(std::string_view)> log;
};

// Thread-safe. Starts at once, with one thread for each size of probe. `metadata` must outlive it.
class LinkWatch {
 public:
  LinkWatch(MetadataEngine& metadata, LinkWatchOptions options);
  ~LinkWatch() { stop(); }

  Result<ProbeReply> reply_to(const Probe& probe) const EXCLUDES(mutex_);
  // Fails while this node is withdrawn.
  Result<> fitness() const EXCLUDES(mutex_);
  LinkStatus status() const EXCLUDES(mutex_);
  // A base::Problems::Check.
  void check(std::vector<base::Problem>& out) const;
  // Idempotent.
  void stop();

 private:
  std::chrono::milliseconds send_small_probes() EXCLUDES(mutex_);
  std::chrono::milliseconds send_large_probes() EXCLUDES(mutex_);
  void run_round(const metadata::State& state, const metadata::NodeEntry& own) EXCLUDES(mutex_);
  Probe probe_for(metadata::NodeId peer) const EXCLUDES(mutex_);
  bool answers(metadata::NodeId peer) const EXCLUDES(mutex_);
  void pass_on_metadata(const metadata::State& state);
  void log_changes();

  MetadataEngine& metadata_;
  const LinkWatchOptions options_;
  ProbeCalls calls_;

  mutable base::Mutex mutex_;
  LinkTable table_ GUARDED_BY(mutex_);

  // These belong to the thread of the small probes.
  base::SteadyTime round_due_;
  std::vector<base::Problem> logged_;
  std::size_t handovers_ = 0;
  base::SteadyTime next_handover_;

  base::PeriodicThread small_;
  base::PeriodicThread large_;
};

}  // namespace lynxdb::cluster
