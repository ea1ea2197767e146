// The routes of Loki's query API: queries, labels, statistics and what Logs Drilldown asks.
#pragma once

namespace lynxdb::server {

class Router;  // http/router.h
struct Api;    // routes/routes.h

void add_loki_read_routes(Router& router, Api& api);

}  // namespace lynxdb::server
