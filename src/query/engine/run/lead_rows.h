// `spotlight` without a condition: a row for each onset and each lead.
#pragma once

#include "query/engine/run/rereading.h"

namespace lynxdb::query::leads {

inline constexpr std::int64_t kEventsComparedMax = 50'000'000;

// Does all the work before it returns. Without an onset, a hint says so. Of more stored events than
// `events_max`, it compares about that many (overview.h).
// Errors: those of read_timeline(), and kInvalidArgument if `since` is not a time.
Result<OperatorPtr> open_leads(const spl2::FacetsCommand& command, const Rereading& parts,
                               std::int64_t events_max = kEventsComparedMax);

}  // namespace lynxdb::query::leads
