#include "consensus/replication/checkpoint.h"

#include <algorithm>

#include "consensus/replication/epoch_history.h"
#include "consensus/replication/partition_replica.h"

namespace lynxdb::replication {

void add_checkpoint(const Checkpoint& checkpoint, Restored& log) {
  const EpochHistory history(log.epochs);
  const Offset held = std::min(checkpoint.committed, log.log_end);
  log.losses_accepted = checkpoint.losses_accepted;
  if (history.epoch_before(held) == checkpoint.epoch) log.high_watermark = held;
  // A newer epoch means that the log was cut on purpose, after an accepted loss.
  if (held < checkpoint.committed && history.epoch_before(held) <= checkpoint.epoch)
    log.missing = checkpoint;
}

}  // namespace lynxdb::replication
