// Loki's ruler API, over the groups of LogQL rules among the definitions.
#pragma once

#include <functional>

#include "server/definitions/definition_routes.h"
#include "server/http/router.h"
#include "services/alerting/rule_lists.h"
#include "services/queries/query_service.h"

namespace lynxdb::server {

class RouteQueue;  // server/routes/route_queue.h

struct RulerParts {
  DefinitionRoutes& definitions;
  alerting::RuleLists& rule_lists;
  const queries::QueryService& queries;
  metadata::MetadataStore& metadata;
  std::function<bool()> catch_up;  // Empty on a single server.
};

// The handlers block on `work`, which must stop before the parts are destroyed.
void add_loki_rule_routes(Router& router, RulerParts parts, RouteQueue& work);

}  // namespace lynxdb::server
