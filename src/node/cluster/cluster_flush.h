// Flushes the whole cluster, on demand and before this node stops.
//
// A flush needs a metadata quorum, which the last nodes to stop no longer have. So every stopping
// node flushes all partitions, nodes that stop together wait for each other, and a node whose
// departure ends all writes first pauses ingest on those that stay.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <set>

#include "cluster/route/cluster_reader.h"
#include "ingest/sink/store_sink.h"
#include "node/cluster/copies.h"
#include "node/cluster/flush_protocol.h"

namespace lynxdb::node {

// Thread-safe. Its arguments must outlive it.
class ClusterFlush {
 public:
  ClusterFlush(const config::ServerConfig& config, cluster::MetadataEngine& metadata,
               const Peers& peers, Copies& copies, cluster::ClusterReader& reader);

  // Wraps this node's writes, so that a stopping node can pause them.
  ingest::AppendParts pausable(ingest::AppendParts append);
  FlushReply answer(const FlushRequest& request) EXCLUDES(mutex_);

  // Implements services::FlushAll.
  Result<metadata::StatePtr> flush(bool mirrors, std::chrono::milliseconds timeout);

  // Before the node drains its requests. Makes flush() give up.
  void begin_stop() { phase_ = StopPhase::kStopping; }
  // After it has drained them, and before it leaves the cluster.
  Result<> flush_before_leaving(std::chrono::milliseconds timeout);
  void stop() { worker_.stop(); }

 private:
  using Nodes = std::set<metadata::NodeId>;
  using Replies = std::map<metadata::NodeId, FlushReply>;
  struct Attempt;

  bool is_paused() EXCLUDES(mutex_);
  FlushReply ask(const metadata::NodeEntry& node, const FlushRequest& request);
  Replies ask_all(const Nodes& nodes, const FlushRequest& request);
  bool has_quorum(const Nodes& nodes) const;
  Result<> check_quorum();
  void quiesce(Attempt& attempt);
  Result<> find_targets(Attempt& attempt);
  Result<metadata::StatePtr> await_segments(Attempt& attempt);
  Result<> await_manifest(Attempt& attempt, metadata::Version version);
  bool keeps_waiting(Attempt& attempt, const Replies& replies) const;
  Result<> flush_final(Attempt& attempt);
  Result<> check_own_replicas(const Error& cause);

  const config::ServerConfig& config_;
  cluster::MetadataEngine& metadata_;
  const Peers& peers_;
  Copies& copies_;
  cluster::ClusterReader& reader_;
  std::atomic<StopPhase> phase_{StopPhase::kRunning};
  std::atomic<std::size_t> writes_{0};  // In flight.
  base::Mutex mutex_;
  cluster::Deadline paused_until_ GUARDED_BY(mutex_);
  std::uint64_t paused_at_epochs_ GUARDED_BY(mutex_) = 0;
  FlushWorker worker_;
};

}  // namespace lynxdb::node
