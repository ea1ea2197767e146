// The configuration of a node of a cluster, checked, in the words of src/cluster.
#pragma once

#include <string>
#include <vector>

#include "cluster/etcd/etcd_metadata.h"
#include "cluster/membership/raft_metadata.h"
#include "cluster/replica/replica_host.h"
#include "cluster/rpc/cluster_tls.h"
#include "consensus/metadata/command.h"
#include "platform/config/server_config.h"

namespace lynxdb::node {

// What a node of a cluster cannot do without. Errors: kInvalidArgument.
Result<> check_cluster(const config::ServerConfig& config);

struct OwnAddress {
  std::string text;       // host:port
  bool is_guess = false;  // The host name, for want of better: others may not know it.
};
// Where other nodes reach this one: as configured, else the seed that is this machine, else its
// host name.
OwnAddress cluster_address(const config::ServerConfig& config);
std::vector<std::string> seed_addresses(const config::ServerConfig& config);
// `cluster_address`: as others know it by now.
std::string http_address(const config::ServerConfig& config, const std::string& cluster_address);

// Reads the certificates that nodes show each other; null: they talk in the clear. Errors: as
// cluster::read_cluster_tls.
Result<cluster::ClusterTlsPtr> cluster_tls(const config::ServerConfig& config);
cluster::RaftMetadataOptions raft_metadata_options(const config::ServerConfig& config);
cluster::EtcdMetadataOptions etcd_metadata_options(const config::ServerConfig& config);
replication::Options replication_options(const config::ServerConfig& config);
// A combination of metadata::Role.
std::uint8_t node_roles(const config::ServerConfig& config);

}  // namespace lynxdb::node
