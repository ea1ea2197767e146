// GET /receivers and POST /receivers/{name}/test.
#pragma once

#include "server/routes/routes.h"

namespace lynxdb::server {

void add_receiver_routes(Router& router, Api& api);

}  // namespace lynxdb::server
