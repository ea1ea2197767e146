// The functions that Prometheus' templates can call.
#pragma once

#include <span>

#include "query/logql/templates/functions.h"

namespace lynxdb::alerts {

std::span<const logql::templates::Function> prometheus_functions();

// `humanize` in SPL2 rules: it keeps text that is not a number, such as an empty or deleted column.
extern const logql::templates::Function kHumanizeColumn;

}  // namespace lynxdb::alerts
