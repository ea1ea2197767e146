// This node's life in its cluster: it registers, says that it lives, and holds the lease that this
// gives (REPLICATION E1, E3). A node that was fenced, because it slept or was cut off, comes back
// by itself as soon as it has caught up with the metadata.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "cluster/boot_time.h"
#include "cluster/liveness/cluster_metadata.h"
#include "consensus/metadata/command.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"

namespace lynxdb::cluster {

struct NodeSessionOptions {
  // What it registers; `expected_epoch` is filled in.
  metadata::RegisterNode registration;
  // Announced as soon as the feature level allows it.
  std::string zone;
  // In which epoch `log_is_whole` was so. When the cluster has seen a later one, the log is an
  // older copy of what the node had.
  metadata::NodeEpoch log_epoch = 0;
  // The last epoch that an earlier process asked for with this log. It may have been granted. If
  // not, this process skips it.
  metadata::NodeEpoch requested_epoch = 0;
  // Called before a whole log is registered, to store the next process's `requested_epoch`.
  std::function<void(metadata::NodeEpoch)> requesting = [](metadata::NodeEpoch) {};
  // The log is whole but for what was not synced. Where logs are compared, that is as good as any
  // restart.
  bool lost_power = false;
  // What of it may change while the node runs, its member and its addresses, as it is now. Asked
  // before each heartbeat: once it differs, the node registers again.
  std::function<void(metadata::RegisterNode&)> refresh = [](metadata::RegisterNode&) {};
  std::chrono::milliseconds heartbeat_interval{1000};
  std::chrono::milliseconds lease_duration{4000};
  // Called by the session's thread, like all that follow. A new life has begun; the node is not
  // fenced any more.
  std::function<void(metadata::NodeId, metadata::NodeEpoch)> registered =
      [](metadata::NodeId, metadata::NodeEpoch) {};
  // Called before the cluster is told that this life is over (by leave(), too): others may lead
  // from then on, although the lease has not run out.
  std::function<void()> life_ends = [] {};
  // A heartbeat sent at that time (boot_time_ms) was answered by who had applied that version.
  std::function<void(std::int64_t, metadata::Version)> answered = [](std::int64_t,
                                                                     metadata::Version) {};
  // Whether this node can do its part. While not, it is silent, so that others take over.
  std::function<Result<>()> fitness = [] { return Result<>(); };
  // Something for people.
  std::function<void(std::string_view)> log = [](std::string_view) {};
};

// Thread-safe.
class NodeSession {
 public:
  // Begins at once. `metadata` must outlive it.
  NodeSession(ClusterMetadata& metadata, NodeSessionOptions options);
  ~NodeSession();

  struct Life {
    metadata::NodeId node;
    metadata::NodeEpoch epoch = 0;
  };
  // Nothing until it is registered.
  std::optional<Life> life() const EXCLUDES(mutex_);
  // Until when (boot_time_ms) nobody else can have been given what this node leads. 0: no lease.
  std::int64_t lease_until_ms() const EXCLUDES(mutex_);
  bool has_lease() const { return boot_time_ms() < lease_until_ms(); }

  // Somebody else registered this node: it does so again.
  void register_again() EXCLUDES(mutex_);
  // A planned stop: no more heartbeats, and the others are told (FenceNode), so that they need not
  // wait for silence. Best effort.
  void leave() EXCLUDES(mutex_);
  // Idempotent.
  void stop() { thread_.stop(); }

 private:
  std::chrono::milliseconds step();
  Result<> register_node();
  bool is_told() const;
  Result<> announce_zone(const Life& life);
  Result<> beat(const Life& life);
  Result<> come_back();
  void note(const Error& error);

  ClusterMetadata& metadata_;
  const NodeSessionOptions options_;
  // The thread's.
  std::string noted_;
  metadata::RegisterNode told_;       // What the cluster knows of this life.
  std::optional<bool> came_whole_;    // The log, as this process found it.
  bool has_registered_ = false;       // In this process.
  metadata::NodeEpoch attempts_ = 0;  // To register.

  mutable base::Mutex mutex_;
  std::optional<Life> life_ GUARDED_BY(mutex_);
  std::int64_t lease_until_ms_ GUARDED_BY(mutex_) = 0;

  base::PeriodicThread thread_;
};

}  // namespace lynxdb::cluster
