// GET /loki/api/v1/tail: a live tail of a LogQL log query, over a WebSocket.
#pragma once

#include "server/routes/routes.h"

namespace lynxdb::server {

void add_loki_tail_route(Router& router, Api& api);

}  // namespace lynxdb::server
