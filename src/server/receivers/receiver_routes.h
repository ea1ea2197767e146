// GET /receivers and POST /receivers/{name}/test.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "services/auth/access.h"

namespace lynxdb::server {

void add_receiver_routes(Router& router, Api& api, RouteQueue& work);

// Whether some rule of the caller's could notify a receiver that has these `teams`.
bool may_notify(const auth::Access& access, std::span<const std::string> teams);

// While an upgraded store lets bound keys test every receiver, and the operator has not chosen
// that.
std::optional<std::string> receiver_test_warning(Api& api);

}  // namespace lynxdb::server
