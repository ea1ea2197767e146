// GET /receivers and POST /receivers/{name}/test.
#pragma once

#include <string>

#include "platform/config/alerts_config.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "services/auth/access.h"

namespace lynxdb::server {

void add_receiver_routes(Router& router, Api& api, RouteQueue& work);

// Whether some rule of the caller's could notify the receiver.
bool may_notify(const auth::Access& access, const config::ReceiverConfig& receiver);
// As those rules name it.
std::string own_receiver_name(const config::ReceiverConfig& receiver);

}  // namespace lynxdb::server
