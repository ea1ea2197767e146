// Reads and replaces the metadata in etcd while the cluster is stopped, for a recovery.
// Errors: those of EtcdLog.
#pragma once

#include <chrono>
#include <string>

#include "cluster/etcd/etcd_log.h"
#include "cluster/etcd/etcd_metadata.h"

namespace lynxdb::cluster {

struct EtcdState {
  LogIndex head = 0;
  metadata::StatePtr state;
};

inline constexpr std::chrono::milliseconds kOfflineEtcdTimeout{30'000};

// `timeout` is for each call. kNotFound: etcd does not have this cluster.
Result<EtcdState> read_etcd_state(const EtcdMetadataOptions& options, const std::string& cluster_id,
                                  std::chrono::milliseconds timeout = kOfflineEtcdTimeout);
// Atomic. kConflict: the log has grown beyond `head`.
Result<> replace_etcd_state(const EtcdMetadataOptions& options, LogIndex head,
                            const metadata::State& state);

}  // namespace lynxdb::cluster
