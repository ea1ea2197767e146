// GET /cache/stats, DELETE /cache and the metrics of this node's result cache.
#pragma once

#include "server/routes/routes.h"

namespace lynxdb::server {

void add_cache_routes(Router& router, Api& api);
void write_cache_metrics(metrics::MetricsText& out, const Api& api);

}  // namespace lynxdb::server
