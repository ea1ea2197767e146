// What the services and the HTTP API of a cluster's node stand on: events go to the partitions'
// leaders, queries and status are those of all nodes.
#pragma once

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
#include "node/store_monitor.h"
#include "platform/config/server_config.h"
#include "server/server.h"
#include "services/deletes/eraser.h"
#include "services/host/service_parts.h"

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
    const cluster::LinkWatch& links;
    ForeignData& foreign_data;
    const NodeLog& log;
  };

  // All of `node` must outlive it, and every write be answered before it goes: see Copies.
  explicit ClusterApi(const Node& node);

  services::ServiceParts service_parts(auth::RootKeyOptions root_key);
  server::ServerParts server_parts(std::string version);
  // From now on other nodes' messages are answered. `receive` gets those for the services.
  void answer_messages(cluster::LeaderService::Inquire receive);

  ClusterFlush& flush() { return flush_; }
  deletes::Eraser& eraser() { return eraser_; }

 private:
  const Node node_;
  ClusterFlush flush_;
  ingest::StoreSink sink_;
  ClusterMonitor monitor_;
  ClusterAdmin admin_;
  deletes::Eraser eraser_;
};

}  // namespace lynxdb::node
