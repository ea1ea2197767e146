// What a jump of the wall clock means for pending deadlines, and what operators are told about it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "services/indexes/snapshot.h"

namespace lynxdb::indexes {

// Moves deadlines that were recorded under a clock which has since been set back, and keeps backup
// pins in step with trusted time. Edits the snapshot's history and drops, and returns the changes
// to other records. Call it once, when the snapshot's time is final.
std::vector<metadata::RecordChange> adjust_deadlines(Snapshot& snapshot);

// The events that have expired by the wall clock but not by trusted time.
Losses held_losses(const Snapshot& snapshot, Unflushed unflushed);

struct JumpNotice {
  std::string message;
  std::string advice;
  // False if little is at stake, as after an hour's maintenance.
  bool needs_attention = false;
};

// Nothing unless a jump is pending. `has_events` includes unflushed ones.
std::optional<JumpNotice> jump_notice(const Snapshot& snapshot, bool has_events);

// Rounded to its largest unit: "30 days", "5 hours", "20 minutes".
std::string clock_offset_text(std::int64_t ns);

}  // namespace lynxdb::indexes
