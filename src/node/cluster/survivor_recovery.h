// Recovers a cluster from one stopped node after a majority has lost its disks
// (docs/guide/recovery.md). It reads the node's files and the object store, and asks the other
// nodes; recovery_plan.h judges the result.
#pragma once

#include <memory>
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
  // Changes nothing. Errors: kConflict, the node is running; kInvalidArgument, it is not a node of
  // a Raft cluster; kNotFound, it has no data; those of the disk and the object store.
  static Result<SurvivorRecovery> inspect(const config::ServerConfig& config);

  const RecoveryFindings& findings() const { return found_; }
  // Makes the node the only voter. If this fails or is interrupted, it can be run again.
  Result<> carry_out();

 private:
  SurvivorRecovery(std::string directory, io::DirectoryLock lock);

  Result<> read_node(const config::ServerConfig& config);
  Result<> read_object_store();

  std::string directory_;
  io::DirectoryLock lock_;
  std::unique_ptr<io::ObjectStore> objects_;
  RecoveryFindings found_;
};

}  // namespace lynxdb::node
