#include "node/cluster/log_checkpoints.h"

#include <fmt/format.h>

#include "storage/store/checkpoint_file.h"

namespace lynxdb::node {

bool LogCheckpoints::verify(RestoredLogs& logs, bool lost_power) {
  const auto checkpoints = storage::read_checkpoints(files_, directory_);
  if (!checkpoints) {
    log_(base::Severity::kError,
         checkpoints.error().message + ": this node's logs are not trusted until they are in sync");
    return false;
  }
  std::size_t partitions = 0;
  for (const auto& [partition, checkpoint] : *checkpoints) {
    if (checkpoint.committed == 0) continue;
    replication::Restored& log = logs[partition];
    add_checkpoint(checkpoint, log);
    partitions += log.missing ? 1 : 0;
    if (lost_power) log.missing.reset();
  }
  if (partitions == 0) return true;
  if (lost_power) {
    log_(base::Severity::kWarning,
         fmt::format("a power loss took the unsynced end of {} partitions' logs; events that no "
                     "other replica has are lost",
                     partitions));
    return true;
  }
  log_(base::Severity::kError,
       fmt::format("{}/wal has lost committed events of {} partitions; they will be fetched from "
                   "other replicas: check this disk",
                   directory_, partitions));
  return false;
}

void LogCheckpoints::save(const std::function<replication::Checkpoints()>& current) {
  const base::MutexLock lock(mutex_);
  replication::Checkpoints checkpoints = current();
  if (checkpoints == saved_) return;
  const Result<> written = storage::write_checkpoints(files_, directory_, checkpoints);
  if (!written && !is_failing_)
    log_(base::Severity::kWarning, "cannot save the high watermarks: " + written.error().message);
  is_failing_ = !written;
  if (written) saved_ = std::move(checkpoints);
}

}  // namespace lynxdb::node
