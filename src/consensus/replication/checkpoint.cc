#include "consensus/replication/checkpoint.h"

#include <algorithm>
#include <optional>
#include <ranges>

#include "consensus/replication/epoch_history.h"
#include "consensus/replication/partition_replica.h"

namespace lynxdb::replication {
namespace {

// Damage may have taken the record that truncated a tail. The logs part where the first of them
// leaves their newest common epoch, which is the end of a batch in both.
std::optional<Offset> abandoned_tail(const Checkpoint& checkpoint, const EpochHistory& history,
                                     const Restored& log) {
  if (history.newest() >= checkpoint.epoch) return std::nullopt;
  for (const EpochEnd& earlier : std::views::reverse(checkpoint.earlier)) {
    const EpochEnd own = history.end_of(earlier.epoch, log.log_end);
    if (own.epoch != earlier.epoch) continue;
    const Offset from = std::min(own.end, earlier.end);
    return log.log_start <= from && from < log.log_end ? std::optional(from) : std::nullopt;
  }
  return std::nullopt;
}

}  // namespace

void add_checkpoint(const Checkpoint& checkpoint, Restored& log) {
  const EpochHistory history(log.epochs);
  const Offset held = std::min(checkpoint.committed, log.log_end);
  log.losses_accepted = checkpoint.losses_accepted;
  if (history.epoch_before(held) == checkpoint.epoch) log.high_watermark = held;
  // A newer epoch means that the log was cut on purpose, after an accepted loss.
  const bool is_short =
      held < checkpoint.committed && history.epoch_before(held) <= checkpoint.epoch;
  log.abandoned_from = abandoned_tail(checkpoint, history, log);
  if (is_short || log.abandoned_from) log.missing = checkpoint;
}

}  // namespace lynxdb::replication
