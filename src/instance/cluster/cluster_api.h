// The HTTP API of a node of a cluster: events go to the partitions' leaders, queries and status are
// those of all nodes.
#pragma once

#include <memory>

#include "config/server_config.h"
#include "erasure/eraser.h"
#include "instance/cluster/certificate_watch.h"
#include "instance/cluster/cluster_admin.h"
#include "instance/cluster/cluster_flush.h"
#include "instance/cluster/cluster_monitor.h"
#include "instance/cluster/copies.h"
#include "instance/cluster/membership.h"
#include "instance/cluster/node_log.h"
#include "instance/cluster/peers.h"
#include "instance/cluster/queries.h"
#include "instance/cluster/salvage.h"
#include "instance/foreign_data.h"
#include "instance/store_monitor.h"
#include "instance/store_sink.h"
#include "server/server.h"

namespace lynxdb::instance {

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

  server::Server& server() { return *server_; }
  ClusterFlush& flush() { return flush_; }
  erasure::Eraser& eraser() { return eraser_; }

 private:
  explicit ClusterApi(const Node& node);

  ClusterFlush flush_;
  StoreSink sink_;
  ClusterMonitor monitor_;
  ClusterAdmin admin_;
  erasure::Eraser eraser_;
  std::unique_ptr<server::Server> server_;
};

}  // namespace lynxdb::instance
