// The groups that the commands behind a group-by keep, found before any row is made.
#pragma once

#include <cstdint>
#include <vector>

#include "query/groups/aggregation_groups.h"

namespace lynxdb::query {

// Those that AggregationSpec::first_rows asks for, or more; in no order. Any once interrupted().
std::vector<std::uint32_t> first_groups(const GroupSet& groups, Execution& execution);

}  // namespace lynxdb::query
