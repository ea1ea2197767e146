// GET /api/v1/usage.
#pragma once

#include "server/routes/routes.h"
#include "server/usage/usage_service.h"

namespace lynxdb::server {

void add_usage_route(Router& router, Api& api, UsageService& service);

}  // namespace lynxdb::server
