// `dashboard: NAME`.
#pragma once

#include <string_view>

#include "services/catalog/kind.h"
#include "services/dashboards/dashboard.h"

namespace lynxdb::catalog {

extern const Kind kDashboardKind;

// Reads YAML or JSON, with the comment lines above the document and its panels. Does not check the
// queries, so that a dashboard can be opened and repaired whatever they say. Errors:
// kInvalidArgument.
Result<dashboards::Dashboard> read_dashboard(std::string_view text);

}  // namespace lynxdb::catalog
