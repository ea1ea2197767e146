// logql_times "RANGES": keeps the events whose `_time` is in one of many ranges. A scan applies it
// before it reads other fields.
#pragma once

#include <span>
#include <string>

#include "query/execution/int_range.h"

namespace lynxdb::query {

// The command for disjoint ranges, newest first.
std::string logql_times_text(std::span<const IntRange> ranges);

}  // namespace lynxdb::query
