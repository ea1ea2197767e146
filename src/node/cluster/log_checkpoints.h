// Saves how far this node's logs are committed, and checks the logs against that at the next start
// (replication/checkpoint.h).
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "consensus/replication/partition_replica.h"
#include "platform/base/log.h"
#include "platform/base/mutex.h"
#include "platform/io/file.h"

namespace lynxdb::node {

using RestoredLogs = std::map<metadata::PartitionId, replication::Restored>;

// Thread-safe. `files` must outlive it.
class LogCheckpoints {
 public:
  LogCheckpoints(io::FileSystem& files, std::string data_directory, base::Log log)
      : files_(files), directory_(std::move(data_directory)), log_(std::move(log)) {}

  // Adds the saved checkpoints to the logs that were read from disk. Returns false, and says why
  // in the log, if the disk has lost committed records or the checkpoints themselves. After a power
  // loss, logs that end before their checkpoints are expected.
  bool verify(RestoredLogs& logs, bool lost_power);
  // Writes only what has changed. A failure is logged, and leaves older checkpoints: at worst,
  // verify() then distrusts an intact disk.
  // `current` is called under the lock, so that older checkpoints never replace newer ones.
  void save(const std::function<replication::Checkpoints()>& current) EXCLUDES(mutex_);

 private:
  io::FileSystem& files_;
  const std::string directory_;
  const base::Log log_;
  base::Mutex mutex_;
  std::optional<replication::Checkpoints> saved_ GUARDED_BY(mutex_);
  bool is_failing_ GUARDED_BY(mutex_) = false;
};

}  // namespace lynxdb::node
