// A dashboard's filters: the conditions that they add to queries, and the values that they offer.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "query/spl2/ast.h"
#include "services/dashboards/dashboard.h"

namespace lynxdb::dashboards {

// By field, the values of which an event must have one. Null stands for a missing field, and an
// empty list allows everything.
using Filters = std::map<std::string, std::vector<spl2::Literal>>;

inline constexpr std::size_t kFiltersMax = 10;

// Adds the filters to every pipeline that reads stored events, including subsearches and CTEs.
// A filter on a field that a lookup adds goes behind that lookup.
spl2::Query with_filters(spl2::Query query, const Filters& filters);

// Lists the most frequent values of `field` in the indexes that the panels read, after their
// lookups.
std::string filter_values_query(const Dashboard& dashboard, const std::string& field);

}  // namespace lynxdb::dashboards
