// Reads and replaces the metadata in etcd while the cluster is stopped, for a recovery.
// Errors: those of EtcdLog.
#pragma once

#include <string>

#include "cluster/etcd/etcd_log.h"
#include "cluster/etcd/etcd_metadata.h"

namespace lynxdb::cluster {

struct EtcdState {
  LogIndex head = 0;
  metadata::StatePtr state;
};

// kNotFound: etcd does not have this cluster.
Result<EtcdState> read_etcd_state(const EtcdMetadataOptions& options,
                                  const std::string& cluster_id);
// Atomic. kConflict: the log has grown beyond `head`.
Result<> replace_etcd_state(const EtcdMetadataOptions& options, LogIndex head,
                            const metadata::State& state);

}  // namespace lynxdb::cluster
