// Recovers a cluster from one stopped node after a majority has lost its disks, or a cluster or
// single server whose metadata was rolled back (docs/guide/recovery.md). It reads the node's files
// and the object store, and asks the other nodes; recovery_plan.h judges the result.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "node/cluster/recovery_plan.h"
#include "platform/base/result.h"
#include "platform/config/server_config.h"
#include "platform/io/directory_lock.h"
#include "platform/io/object_store.h"

namespace lynxdb::node {

// Holds the lock on the data directory. For one thread.
class SurvivorRecovery {
 public:
  // Changes nothing. Errors: kConflict, the node is running; kInvalidArgument, it has no external
  // object store; kNotFound, it has no data; those of the disk and the object store.
  static Result<SurvivorRecovery> inspect(const config::ServerConfig& config);
  // The same without locking the directory or asking other nodes. The arguments must outlive it.
  static Result<SurvivorRecovery> inspect(const config::ServerConfig& config, io::FileSystem& files,
                                          io::ObjectStore& objects);
  // Inspects for a report. A server that starts meanwhile waits for it instead of failing.
  static Result<RecoveryFindings> survey(const config::ServerConfig& config);

  const RecoveryFindings& findings() const { return found_; }
  // Watches for up to 30 seconds whether the leases of stopped nodes are renewed.
  // kConflict: they are, so this is a clone of a running cluster.
  Result<> check_no_copy_runs();
  // Replaces the metadata; with Raft, the node becomes the only voter. If this fails or is
  // interrupted, it can be run again.
  Result<> carry_out();

 private:
  SurvivorRecovery(config::ServerConfig config, io::FileSystem& files, io::ObjectStore& objects);

  static Result<SurvivorRecovery> inspect_locked(const config::ServerConfig& config,
                                                 bool is_shared);
  Result<> read_node(const config::ServerConfig& config);
  Result<> read_single_server();
  Result<> compare_with_bucket(const metadata::State& logged,
                               const std::optional<metadata::State>& manifest);
  Result<> read_object_store();

  config::ServerConfig config_;
  std::uint64_t etcd_head_ = 0;
  std::string directory_;
  io::FileSystem* files_;
  io::ObjectStore* objects_;
  std::optional<io::DirectoryLock> lock_;
  std::unique_ptr<io::ObjectStore> opened_objects_;
  RecoveryFindings found_;
};

}  // namespace lynxdb::node
