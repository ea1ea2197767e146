// The events of log files, held in memory in time order, so that each tick of a rule test reads
// only its window.
#pragma once

#include <optional>

#include "cli/session.h"
#include "services/alerts/queries.h"

namespace lynxdb::cli {

struct OfflineEvents {
  alerts::Runner runner{};                   // Every index that a rule names has these events.
  std::optional<alerts::TimeRange> times{};  // Empty if there are no events.
};

// Reads the session's files or standard input. Errors: those of reading; kOutOfBudget.
Result<OfflineEvents> load_offline_events(const Session& session, query::QueryOptions options);

}  // namespace lynxdb::cli
