// How far a replica knew its log to be committed, saved outside the log. After a restart it tells
// the replica which records it must never discard, and whether its disk has lost any.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "consensus/replication/epoch_history.h"
#include "consensus/replication/types.h"

namespace lynxdb::replication {

struct Checkpoint {
  Offset committed = 0;   // The log was durable and committed below this offset.
  LeaderEpoch epoch = 0;  // Of the batch that ends there. It identifies the log's history.
  std::uint32_t losses_accepted = 0;
  std::vector<EpochEnd> earlier{};  // Where the log's epochs before `epoch` end, oldest first.

  // `epoch` and where it began, or 0 if that was before the log's start.
  EpochStart last_epoch() const { return {epoch, earlier.empty() ? 0 : earlier.back().end}; }

  friend bool operator==(const Checkpoint&, const Checkpoint&) = default;
};

using Checkpoints = std::map<PartitionId, Checkpoint>;

struct Restored;

// Adds what the checkpoint says about a log that was just read from disk. A checkpoint may be older
// than the log, and is ignored if the log has been rewritten since.
void add_checkpoint(const Checkpoint& checkpoint, Restored& log);

}  // namespace lynxdb::replication
