// Lists, brings back and deletes the history that dropped and shrunk views keep for a grace period.
// The caller's permission has been checked. Calls block on the metadata.
#pragma once

#include <string>
#include <vector>

#include "server/routes/routes.h"
#include "services/catalog/edit.h"

namespace lynxdb::server {

// JSON objects, oldest first, of those whose indexes the caller may read in full.
std::vector<std::string> report_retired_views(const Api& api, const Request& request);

// `edit` is as in change_view(). Errors: kNotFound, and those of catalog::edit().
Result<catalog::Plan> undrop_view(Api& api, const Request& request, const std::string& name,
                                  catalog::Edit edit);
// Also ends the grace period of a lower retention. Errors: kNotFound if nothing is pending,
// kConflict during a restore, and those of the metadata.
Result<catalog::Plan> skip_view_grace(Api& api, const Request& request, const std::string& name,
                                      const catalog::Edit& edit);

}  // namespace lynxdb::server
