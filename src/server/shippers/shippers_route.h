// GET /api/v1/shippers: who sent events recently, to any node, and what was refused.
#pragma once

#include "server/routes/routes.h"
#include "services/messages/messenger.h"
#include "services/shippers/registry.h"

namespace lynxdb::server {

// `registry` and `messenger` must outlive the server.
void add_shippers_route(Router& router, Api& api, const shippers::Registry& registry,
                        const messages::Messenger& messenger);

}  // namespace lynxdb::server
