// The HTTP API of a node of a cluster: events go to the partitions' leaders, queries and status are
// those of all nodes.
#pragma once

#include <memory>

#include "ingest/sink/store_sink.h"
#include "node/cluster/certificate_watch.h"
#include "node/cluster/cluster_admin.h"
#include "node/cluster/cluster_flush.h"
#include "node/cluster/cluster_monitor.h"
#include "node/cluster/copies.h"
#include "node/cluster/membership.h"
#include "node/cluster/node_log.h"
#include "node/cluster/peers.h"
#include "node/cluster/queries.h"
#include "node/cluster/salvage.h"
#include "node/foreign_data.h"
#include "node/frontend.h"
#include "node/store_monitor.h"
#include "platform/config/server_config.h"
#include "services/deletes/eraser.h"

namespace lynxdb::node {

class ClusterApi {
 public:
  // What the API stands on.
  struct Node {
    const config::ServerConfig& config;
    io::ObjectStore& objects;
    Membership& membership;
    Peers& peers;
    Copies& copies;
    const Salvage& salvage;
    Queries& queries;
    StoreMonitor& monitor;
    const CertificateWatch& certificates;
    ForeignData& foreign_data;
    const NodeLog& log;
  };

  // Serves at the port of `listener`. All of `node` must outlive it, and every write be answered
  // before it goes: see Copies.
  static Result<std::unique_ptr<ClusterApi>> start(const Node& node, std::string version,
                                                   auth::RootKeyOptions root_key,
                                                   std::unique_ptr<server::Listener> listener);

  Frontend& frontend() { return *frontend_; }
  ClusterFlush& flush() { return flush_; }
  deletes::Eraser& eraser() { return eraser_; }

 private:
  explicit ClusterApi(const Node& node);

  ClusterFlush flush_;
  ingest::StoreSink sink_;
  ClusterMonitor monitor_;
  ClusterAdmin admin_;
  deletes::Eraser eraser_;
  std::unique_ptr<Frontend> frontend_;
};

}  // namespace lynxdb::node
