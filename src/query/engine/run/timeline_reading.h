// Reads the events for `spotlight` without a condition: all of them, or a sample that thins out
// frequent messages and keeps rare ones. The readings are plain SPL2.
#pragma once

#include <string>
#include <vector>

#include "query/engine/leads/timeline.h"
#include "query/engine/run/rereading.h"

namespace lynxdb::query::leads {

Result<std::int64_t> count_events(const Rereading& parts);

// Keeps about 200,000 of the `events` at most, and fewer if they would take more than 256 MB or
// half of the query's memory. Charges `memory`, and adds a hint if it samples. Errors: those of the
// readings, and kOutOfBudget if not even a small sample fits.
Result<Timeline> read_timeline(const Rereading& parts, std::int64_t events,
                               const std::vector<std::string>& message_fields,
                               base::MemoryReservation& memory);

}  // namespace lynxdb::query::leads
