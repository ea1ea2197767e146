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
  if (held == checkpoint.committed || history.epoch_before(held) > checkpoint.epoch) return;
  log.missing = checkpoint;
  // The lost end may have held the truncation of a tail, whose batches were retried since.
  const std::vector<EpochEnd>& earlier = checkpoint.earlier;
  for (std::size_t i = 0; i < earlier.size(); ++i) {
    const LeaderEpoch next = i + 1 < earlier.size() ? earlier[i + 1].epoch : checkpoint.epoch;
    if (next <= history.newest()) continue;
    if (log.log_start <= earlier[i].end && earlier[i].end < log.log_end)
      log.abandoned_from = earlier[i].end;
    return;
  }
}

}  // namespace lynxdb::replication
