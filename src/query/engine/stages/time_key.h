// The time bucket of each row, as the first key of timechart.
#pragma once

#include "data/event/time/time_zone.h"
#include "query/expression/nodes/expression.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// floor_time of `_time`; null for rows without one.
ExpressionPtr time_key(const spl2::TimeSpan& span, const event::TimeZone& zone);

// The same for a span that is known only behind the last row (fitting_span): starts of smaller
// buckets, of which that span's are made. They grow with the time that the rows take, so that there
// are about a thousand of a kind.
ExpressionPtr fitting_time_key(const event::TimeZone& zone, std::uint64_t bins = 0);

}  // namespace lynxdb::query
