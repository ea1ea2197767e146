// Changes views through the catalog, for the routes and the query language. The caller's permission
// has been checked. Calls block on the metadata.
#pragma once

#include <string>
#include <vector>

#include "server/routes/routes.h"
#include "server/views/view_report.h"
#include "server/views/view_settings.h"
#include "services/catalog/edit.h"

namespace lynxdb::server {

// Up to date, unless there is no quorum.
metadata::StatePtr current_views(const Api& api);

// In both, `edit` supplies `dry_run` and the precondition. Errors: kNotFound, and those of
// catalog::edit(). Only settings with a query create a view.
Result<catalog::Plan> change_view(Api& api, const Request& request, const ViewSettings& settings,
                                  catalog::Edit edit = {});
Result<catalog::Plan> drop_views(Api& api, const Request& request,
                                 const std::vector<std::string>& names, catalog::Edit edit = {});

// After change_view(). A view with a new query has the status that the change gave it, even if its
// backfill has finished since. Errors: those of report_view().
Result<ViewReport> report_changed_view(const Api& api, const Request& request,
                                       const catalog::Plan& plan);

// The views that are built on it, directly or not.
std::vector<std::string> dependent_views(const metadata::Records& records, const std::string& name);

}  // namespace lynxdb::server
