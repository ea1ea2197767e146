// GET /api/v1/usage.
#pragma once

#include "server/routes/routes.h"
#include "services/metering/usage_service.h"

namespace lynxdb::server {

void add_usage_route(Router& router, Api& api, metering::UsageService& service);

}  // namespace lynxdb::server
