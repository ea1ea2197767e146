// The functions that Prometheus' templates can call.
#pragma once

#include <span>

#include "query/logql/templates/functions.h"

namespace lynxdb::alerts {

std::span<const logql::templates::Function> prometheus_functions();

}  // namespace lynxdb::alerts
