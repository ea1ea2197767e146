// /api/v1/lookups (docs/guide/lookups.md).
#pragma once

#include "server/routes/routes.h"

namespace lynxdb::server {

// `work` parses uploads and waits for the metadata.
void add_lookup_routes(Router& router, Api& api, RouteQueue& work);

}  // namespace lynxdb::server
