// What other nodes ask of one that keeps its metadata in etcd: on the server's threads. Who it is,
// and heartbeats; everything else they ask etcd.
#include <chrono>

#include "cluster/etcd/etcd_member.h"
#include "cluster/etcd/etcd_metadata.h"
#include "cluster/membership/forming.h"
#include "platform/base/clock.h"

namespace lynxdb::cluster {
namespace {

Error asks_etcd() {
  return Error{ErrorCode::kUnavailable, "this node's cluster keeps its metadata in etcd",
               "set cluster.metadata and cluster.etcd.endpoints identically on all nodes"};
}

}  // namespace

Introduction EtcdMetadata::introduce(const Introduction& /*from*/) {
  return {.node_name = options_.node_name,
          .incarnation = incarnation_,
          .cluster_id = cluster_id(),
          .in_group = member() != nullptr,
          .seeds_hash = hash_of_seeds(seeds_),
          .wall_ms = base::real_clock().wall_ns() / 1'000'000,
          .members = {},
          .process_id = process_id_,
          .raft_id = {},
          .feature_level = state()->feature_level,
          .wants_level = options_.wants_level};
}

void EtcdMetadata::receive(raft::Message /*message*/) {}

Result<metadata::Version> EtcdMetadata::propose(std::string /*command*/, Deadline /*deadline*/) {
  return asks_etcd();
}

Result<metadata::Version> EtcdMetadata::read_version(Deadline /*deadline*/) { return asks_etcd(); }

Result<JoinReply> EtcdMetadata::join(const JoinRequest& /*request*/, Deadline /*deadline*/) {
  return asks_etcd();
}

Result<metadata::Version> EtcdMetadata::heartbeat(const Heartbeat& heartbeat) {
  if (!leads()) return not_leader();
  return take_heartbeat(heartbeat);
}

}  // namespace lynxdb::cluster
