// A server's rows carry timestamps as JSON strings. The query tells them from text that only looks
// like a time, so that a table can show them in the zone of --tz.
#pragma once

#include <set>
#include <string>

#include "data/event/event_batch.h"
#include "data/event/time/time_zone.h"
#include "query/spl2/ast.h"

namespace lynxdb::cli {

// `_time`, and the columns that may hold timestamps computed from it or by a time function.
std::set<std::string> timestamp_columns(const spl2::Pipeline& pipeline);

// Rewrites the UTC timestamps in these columns as local_time() does. Other values are unchanged.
event::EventBatch localise_columns(const event::EventBatch& batch,
                                   const std::set<std::string>& columns,
                                   const event::TimeZone& zone);

}  // namespace lynxdb::cli
