// /api/v1/dashboards: the catalog's dashboards in parsed form, and the built-in ones.
#pragma once

#include <functional>

#include "server/definitions/definition_routes.h"
#include "server/routes/routes.h"

namespace lynxdb::server {

struct DashboardStore {
  DefinitionRoutes& definitions;  // Makes the changes, with their conditions and audit records.
  metadata::MetadataStore& metadata;
  std::function<bool()> catch_up;  // Empty on a single server.
};

void add_dashboard_routes(Router& router, Api& api, DashboardStore store);

}  // namespace lynxdb::server
