// What a node of a cluster does not decide by itself, because it may be the one that is wrong: what
// time it is, how long events are kept, whether its object store is the one that all share, which
// features all know. It asks the others, all the time.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "cluster/membership/metadata_engine.h"
#include "cluster/rpc/data_calls.h"
#include "node/cluster/cluster_clock.h"
#include "node/cluster/cluster_reports.h"
#include "node/cluster/node_log.h"
#include "node/cluster/shared_store.h"
#include "node/feature_levels.h"
#include "platform/config/server_config.h"
#include "services/indexes/retention_manager.h"

namespace lynxdb::node {

// Thread-safe, but for compare_stores(), watch() and stop(). All must outlive it.
class Peers {
 public:
  Peers(const config::ServerConfig& config, io::FileSystem& files,
        cluster::MetadataEngine& metadata, io::ObjectStore& objects, const NodeLog& log);

  // At the start. Errors: as many have another object store as share this node's.
  Result<> compare_stores(const metadata::State& state, cluster::DataCalls& calls);
  // From now on the others are asked, until stop(). Waits a moment for their clocks, and starts
  // retention(). The caller sets `own`, `trouble`, `has_lease`, `tell_disks` and `tell_refusals`,
  // which must outlive stop().
  void watch(cluster::DataCalls& calls, ClusterReports::Options options);
  // Idempotent.
  void stop();

  const ClusterClock& clock() const { return clock_; }
  indexes::RetentionManager& retention() const { return *retention_; }
  // Segments expire for all nodes, so they must agree on the time, and their retention be known.
  bool may_expire() const { return may_expire_; }
  bool may_upload() const { return store_.may_upload(); }
  std::string store_mark() const { return store_.mark(); }
  // The feature level that this node goes up to.
  base::FeatureLevel wants_level() const { return wants_level_; }
  void set_wants_level(base::FeatureLevel level) { wants_level_ = level; }
  // Once they are watched.
  const ClusterReports& reports() const { return *reports_; }

 private:
  std::vector<SharedStore::Peer> running_peers(
      const metadata::State& state,
      const std::function<std::optional<std::string>(metadata::NodeId)>& mark_of) const;
  void watch_store();
  void check_clock(std::vector<base::Problem>& out) const;
  bool runs(const metadata::NodeEntry& node);
  bool leads_metadata(const metadata::NodeEntry& node);

  const config::ServerConfig& config_;
  cluster::MetadataEngine& metadata_;
  const NodeLog& log_;
  ClusterClock clock_;
  SharedStore store_;
  std::atomic<base::FeatureLevel> wants_level_;
  std::atomic<bool> may_expire_{false};
  const std::unique_ptr<indexes::RetentionManager> retention_;
  std::unique_ptr<ClusterReports> reports_;
  std::unique_ptr<FeatureLevels> feature_levels_;
  base::Problems::Registration checks_;
};

}  // namespace lynxdb::node
