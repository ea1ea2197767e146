// Saves how far this node's logs are committed, and checks the logs against that at the next start
// (replication/checkpoint.h).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "consensus/replication/partition_replica.h"
#include "platform/base/log.h"
#include "platform/io/file.h"

namespace lynxdb::node {

using RestoredLogs = std::map<metadata::PartitionId, replication::Restored>;
using RemovedLogs = std::map<metadata::PartitionId, metadata::Offset>;  // Where each ended.

// For one thread at a time. `files` must outlive it.
class LogCheckpoints {
 public:
  LogCheckpoints(io::FileSystem& files, std::string data_directory, base::Log log)
      : files_(files), directory_(std::move(data_directory)), log_(std::move(log)) {}

  // Adds the saved checkpoints to the logs that were read from disk. Returns false, and says why
  // in the log, if the disk has lost committed records or the checkpoints themselves. After a power
  // loss, logs that end before their checkpoints are expected.
  bool verify(RestoredLogs& logs, bool lost_power, const RemovedLogs& removed);
  // Writes only what has changed. A failure leaves older checkpoints, which are safe; it is logged.
  void save(replication::Checkpoints checkpoints);

 private:
  io::FileSystem& files_;
  const std::string directory_;
  const base::Log log_;
  std::optional<replication::Checkpoints> saved_;
  bool is_failing_ = false;
};

}  // namespace lynxdb::node
