// This node as a member of its cluster: the metadata that all agree on and this node's life in it;
// while it leads the metadata, also the watch over the others' lives and the placement of copies.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <set>
#include <utility>

#include "cluster/liveness/node_session.h"
#include "cluster/liveness/node_watch.h"
#include "cluster/membership/metadata_engine.h"
#include "cluster/placement/placement_loop.h"
#include "cluster/rpc/cluster_tls.h"
#include "node/cluster/node_log.h"
#include "node/environment.h"
#include "node/object_store_check.h"
#include "platform/config/server_config.h"
#include "platform/io/object_store.h"
#include "server/starting.h"

namespace lynxdb::node {

class AutomaticTls;

// It takes part in steps, form() and join(), and retires in steps: leave(), stop_watch(), stop().
// Those may be called whatever was begun. For one thread, but for what says otherwise.
class Membership {
 public:
  // All must outlive it. `tls`: null, nodes talk in the clear. `automatic_tls` is null unless it
  // keeps `tls`.
  Membership(const config::ServerConfig& config, const Environment& environment,
             cluster::ClusterTlsPtr tls, AutomaticTls* automatic_tls, io::ObjectStore& objects,
             const ObjectStoreCheck& objects_check, const NodeLog& log)
      : config_(config),
        environment_(environment),
        objects_(objects),
        objects_check_(objects_check),
        log_(log),
        tls_(std::move(tls)),
        automatic_tls_(automatic_tls) {}

  // Waits until the cluster is formed and at the floor (migration.h), which may be for ever;
  // `waits` is told for what. Errors: kConflict, an older node runs; kCancelled, `must_stop` said
  // so; kInvalidArgument, the other nodes have another object store; those of the metadata engine.
  Result<metadata::StatePtr> form(const std::function<bool()>& must_stop,
                                  const std::function<void(server::StartStage)>& waits);
  // From here on the others count on this node. `session` says what the rest of the node knows.
  void join(cluster::NodeSessionOptions session,
            std::function<std::set<metadata::NodeId>()> badly_linked);

  // Others take over what this node led.
  void leave();
  void stop_watch();
  void stop();

  // Thread-safe, once it is formed.
  cluster::MetadataEngine& metadata() { return *metadata_; }
  const cluster::ClusterTlsPtr& tls() const { return tls_; }
  // Thread-safe, once it has joined.
  void register_again() { session_->register_again(); }
  void set_balances(bool balances) { placement_->set_balances(balances); }
  void set_refusing(std::set<metadata::NodeId> nodes) {
    placement_->set_refusing(std::move(nodes));
  }

 private:
  template <typename Engine, typename Options>
  Result<> start(Options options);
  Result<> await_published(const std::function<bool()>& must_stop,
                           const std::function<void(server::StartStage)>& waits);
  // Waits a moment. Errors: as form(), and kUnavailable if it has to wait longer.
  Result<metadata::StatePtr> await_admission();
  // Of a node whose cluster is not there because of `obstacle`.
  server::StartStage forming_stage(const Error& obstacle) const;

  const config::ServerConfig& config_;
  const Environment& environment_;
  io::ObjectStore& objects_;
  const ObjectStoreCheck& objects_check_;
  const NodeLog& log_;
  const cluster::ClusterTlsPtr tls_;
  AutomaticTls* const automatic_tls_;
  std::unique_ptr<cluster::MetadataEngine> metadata_;
  std::unique_ptr<cluster::NodeSession> session_;
  std::unique_ptr<cluster::NodeWatch> watch_;
  std::unique_ptr<cluster::PlacementLoop> placement_;
  std::atomic<bool> founds_{false};  // This node is creating the cluster.
};

}  // namespace lynxdb::node
