// For `top N f by g`: the few counts that can be among the first of their group, so that the others
// need not be sorted.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "query/groups/aggregation_groups.h"

namespace lynxdb::query {

// `counts` has the keys (g..., f) and two counts: of values, and of those that are not the first of
// their event. Gives the candidates as GroupSet::encode does. The second count of one in each group
// is lowered by the events of those left out, so that the group's total stays.
// Nullopt if `only_if_few` and more than a quarter might be left. Any once interrupted().
std::optional<std::string> top_candidates(const GroupSet& counts, std::size_t limit, bool rare,
                                          bool only_if_few);

}  // namespace lynxdb::query
