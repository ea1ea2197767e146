// Checks the queries of the saved searches that an edit saves or adopts.
#pragma once

#include <vector>

#include "platform/config/alerts_config.h"
#include "services/catalog/edit.h"

namespace lynxdb::catalog {

// Parses them as they will be after `records`, the plan's command, and adds a warning for each that
// is invalid. Errors: kConflict (no room), kCancelled, and those of Edit::check_write.
Result<> check_search_queries(const metadata::State& state, const Edit& request,
                              const std::vector<metadata::RecordChange>& records,
                              const config::AlertsConfig& alerts, Plan& plan);

}  // namespace lynxdb::catalog
