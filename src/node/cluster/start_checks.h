// What a node of a cluster looks at when it starts, before others count on it: mistakes in its
// configuration, and metadata, logs and segments that do not belong together.
#pragma once

#include <optional>

#include "cluster/membership/metadata_engine.h"
#include "node/cluster/copies.h"
#include "node/cluster/node_log.h"
#include "node/cluster/peers.h"
#include "node/object_store_check.h"
#include "platform/config/server_config.h"
#include "platform/io/object_store.h"
#include "storage/store/manifest/rollback_check.h"

namespace lynxdb::node {

// Nodes that were started alone at first, each a cluster of its own.
void warn_of_strangers(const config::ServerConfig& config, cluster::MetadataEngine& metadata,
                       const metadata::State& state, const NodeLog& log);
// Settings that had an effect when the cluster was created, and have none now.
void warn_of_fixed(const config::ServerConfig& config, const metadata::State& state,
                   const NodeLog& log);

// Compares the metadata with the object store and the logs. Only current metadata can be judged, so
// without a metadata leader the node starts, but neither registers nor maintains the store until
// finish() has succeeded. For one thread at a time. The arguments must outlive it.
class HistoryCheck {
 public:
  HistoryCheck(io::ObjectStore& objects, cluster::MetadataEngine& metadata, Copies& copies)
      : objects_(objects), metadata_(metadata), copies_(copies) {}

  // Errors: the metadata was rolled back, or the object store is not that of the cluster. A store
  // that does not answer keeps no node from starting.
  Result<> begin(const ObjectStoreCheck& check, Peers& peers, const NodeLog& log);
  // Returns at once after its first success. Retry any error unless is_refused().
  Result<> finish();
  bool is_refused() const { return is_refused_; }

 private:
  io::ObjectStore& objects_;
  cluster::MetadataEngine& metadata_;
  Copies& copies_;
  std::optional<storage::BucketHistory> history_;
  bool is_finished_ = false;
  bool is_refused_ = false;
};

}  // namespace lynxdb::node
