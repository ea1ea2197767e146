// Checks the queries of the saved searches that an edit saves or adopts.
#pragma once

#include <vector>

#include "platform/config/alerts_config.h"
#include "query/spl2/ast.h"
#include "services/catalog/edit.h"

namespace lynxdb::catalog {

// Of a rule or schedule, with `reads` from auth::rule_reads(). Errors: kForbidden.
Result<> check_indexes_read(const spl2::Query& query, const metadata::Records& records,
                            const std::string& audience, std::string_view reads);

// Parses them as they will be after `records`, the plan's command, and adds a warning for each that
// is invalid. Errors: kConflict (no room), kForbidden, kCancelled, and those of Edit::check_write.
Result<> check_search_queries(const metadata::State& state, const Edit& request,
                              const std::vector<metadata::RecordChange>& records,
                              const config::AlertsConfig& alerts, Plan& plan);

}  // namespace lynxdb::catalog
