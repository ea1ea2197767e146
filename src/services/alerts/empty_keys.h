// Queries keep an empty key apart from a missing one, but to Prometheus they are the same series.
#pragma once

#include <set>
#include <string>

#include "services/alerts/rule_query.h"

namespace lynxdb::alerts {

// A query for run_window() that treats the empty values of the result's `keys` as missing before
// it aggregates, which is exact for every aggregate. In SPL2 this covers the keys of `stats`.
RuleQuery merge_empty_keys(RuleQuery query, const std::set<std::string>& keys,
                           const spl2::ParseOptions& parsing);

}  // namespace lynxdb::alerts
