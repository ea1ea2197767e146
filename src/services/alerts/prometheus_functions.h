// The functions that Prometheus' templates can call.
#pragma once

#include <span>
#include <string_view>

#include "query/logql/templates/functions.h"

namespace lynxdb::alerts {

std::span<const logql::templates::Function> prometheus_functions();
// Whether nodes of earlier levels lack it.
bool is_level_10_function(std::string_view name);

// `humanize` in SPL2 rules: it keeps text that is not a number, such as an empty or deleted column.
extern const logql::templates::Function kHumanizeColumn;

}  // namespace lynxdb::alerts
