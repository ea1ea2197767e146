// Chooses the time that `spotlight` reads of a range with too many events. It goes by counts of
// services and levels, which a store has in its summaries.
#pragma once

#include <cstdint>
#include <vector>

#include "query/engine/leads/incident.h"
#include "query/engine/run/rereading.h"

namespace lynxdb::query::leads {

struct Overview {
  Timeline timeline{};             // Of made-up events that follow the counts, up to the newest.
  std::vector<Incident> onsets{};  // In that timeline.
  // Around the first onset. Without one it is around `since_ns`, or else the newest time.
  Stretch window{};
  bool is_around_onset = false;
  bool has_newest = true;  // Whether the window ends with the newest event.
  base::MemoryReservation memory{};
};

// The window has about `events_max` of the input's `events`. The commands before must leave `_time`
// alone, and work row by row. Errors: those of the readings, and kOutOfBudget.
Result<Overview> read_overview(const Rereading& parts, std::int64_t events, std::int64_t events_max,
                               std::int64_t since_ns);

}  // namespace lynxdb::query::leads
