// The groups whose rows pass FirstRows::steps, found without the columns that these don't read.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "query/groups/aggregation_groups.h"

namespace lynxdb::query {

struct PassingGroups {
  std::vector<std::uint32_t> groups;  // Ascending.
  // For each of FirstRows::order: what the steps give, a row for each of `groups`.
  std::vector<event::ColumnPtr> order;
};

// Nullopt when a step fails. The same step will say why when it gets the rows.
std::optional<PassingGroups> passing_groups(const GroupSet& groups, const FirstRows& first,
                                            Execution& execution);

}  // namespace lynxdb::query
