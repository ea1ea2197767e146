// What the Raft and the etcd engine have in common: the node's identity, its cluster port and
// links, the heartbeat handler, and the ways in which an engine waits, gives up and stops.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/membership/identity.h"
#include "cluster/membership/metadata_engine.h"
#include "cluster/rpc/cluster_server.h"
#include "platform/base/mutex.h"

namespace lynxdb::cluster {

struct EngineOptions {
  std::string directory;  // The node's data directory.
  std::string node_name;
  std::vector<std::string> seeds;
  std::string listen;     // host:port
  std::string advertise;  // As others reach the cluster port.
  ClusterTlsPtr tls{};    // Of the cluster port.
  // The highest level at which this node lets a new cluster begin.
  base::FeatureLevel wants_level = base::kNewestFeatureLevel;
  // Of the cluster, when this node is the one to create it.
  std::uint32_t partition_count = 1;
  std::uint32_t replication_factor = 1;
  std::uint32_t min_isr = 1;
  Founding founding = found_empty;
  // How long propose() tries to have its command committed.
  std::chrono::milliseconds propose_timeout{5000};
  Log log = [](Severity, std::string_view) {};
  // This node can take no part in the cluster any more: damage, a full or broken disk.
  std::function<void(const Error&)> failed = [](const Error&) {};
};

// Thread-safe. An engine sets `server_` when it starts, and stops it in its own destructor.
class EngineBase : public MetadataEngine, protected ClusterHandlers {
 public:
  Result<> health() const override EXCLUDES(mutex_);
  void set_heartbeat_handler(HeartbeatHandler handler) override EXCLUDES(heartbeat_mutex_);
  std::uint64_t incarnation() const override { return incarnation_; }
  void set_data_handlers(DataHandlers* handlers) override { server_->set_data_handlers(handlers); }
  int port() const override { return server_->port(); }
  PeerLinks& links() override { return links_; }

 protected:
  EngineBase(io::FileSystem& files, const EngineOptions& options, PeerLinksOptions links,
             const Identity& identity);

  Result<> admit(const std::string& other_id) override EXCLUDES(mutex_);
  Result<metadata::Version> take_heartbeat(const Heartbeat& heartbeat) EXCLUDES(heartbeat_mutex_);
  // Only the leader may say that another node is dead: the next leader may have heard it since, and
  // given it a new lease. A node that stops says so itself.
  bool fences_another(const metadata::Command& command) const;
  Result<metadata::Command> founding_command() const;
  // Empty until the node belongs to a cluster. One thread saves it, once.
  std::string cluster_id() const EXCLUDES(mutex_);
  Result<> save_cluster_id(const std::string& id) EXCLUDES(mutex_);
  void give_up(const Error& error) EXCLUDES(mutex_);
  void begin_stop() EXCLUDES(mutex_);
  // False when this node stops.
  bool pause(std::chrono::milliseconds time) EXCLUDES(mutex_);

  io::FileSystem& files_;
  const std::vector<std::string> seeds_;  // Sorted.
  const std::uint64_t incarnation_;
  const std::uint64_t process_id_;
  PeerLinks links_;
  std::unique_ptr<ClusterServer> server_;

  mutable base::Mutex mutex_;
  mutable base::CondVar changed_;
  std::string waiting_for_ GUARDED_BY(mutex_);
  std::optional<Error> given_up_ GUARDED_BY(mutex_);
  bool stopping_ GUARDED_BY(mutex_) = false;

 private:
  const EngineOptions common_;
  std::string cluster_id_ GUARDED_BY(mutex_);
  // Held while the handler runs: when it has been taken away, nobody is in it.
  base::Mutex heartbeat_mutex_;
  HeartbeatHandler heartbeat_handler_ GUARDED_BY(heartbeat_mutex_);
};

}  // namespace lynxdb::cluster
