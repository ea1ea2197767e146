// While this node leads the metadata, it takes the others' heartbeats, knocks at the ports of those
// whose connection broke, and fences who is dead (failure_detector.h). Knocking has a thread of its
// own: it may take as long as a name server does, and silence is judged meanwhile.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <string_view>

#include "cluster/liveness/cluster_metadata.h"
#include "cluster/liveness/failure_detector.h"
#include "cluster/liveness/port_probe.h"
#include "cluster/rpc/peer_links.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"

namespace lynxdb::cluster {

struct NodeWatchOptions {
  std::string own_name;
  FailureDetectorOptions detector;
  std::chrono::milliseconds interval{100};
  std::chrono::milliseconds knock_timeout{250};
  // May take longer than it is told to.
  std::function<PortState(const std::string&, std::chrono::milliseconds)> probe = probe_port;
  std::function<void(std::string_view)> log = [](std::string_view) {};
};

// Thread-safe. Sets the metadata's heartbeat handler; both must outlive it.
class NodeWatch {
 public:
  NodeWatch(ClusterMetadata& metadata, PeerLinks& links, NodeWatchOptions options);
  ~NodeWatch();

  // Idempotent.
  void stop();

 private:
  Result<metadata::Version> take(const Heartbeat& heartbeat) EXCLUDES(mutex_);
  void look(bool leads) EXCLUDES(mutex_);
  void knock() EXCLUDES(mutex_);
  void ask_who_listens(const metadata::NodeEntry& node) EXCLUDES(mutex_);

  ClusterMetadata& metadata_;
  PeerLinks& links_;
  const NodeWatchOptions options_;
  bool led_ = false;  // The looking thread's.

  base::Mutex mutex_;
  FailureDetector detector_ GUARDED_BY(mutex_);

  base::PeriodicThread looking_;
  base::PeriodicThread knocking_;
};

}  // namespace lynxdb::cluster
