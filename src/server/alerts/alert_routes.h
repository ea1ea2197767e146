// /api/v1/alerts and /api/v1/silences. Rules are changed through /api/v1/definitions.
#pragma once

#include "server/http/router.h"
#include "server/query/http_queries.h"
#include "services/alerting/evaluator.h"
#include "services/alerting/rule_lists.h"

namespace lynxdb::server {

class RouteQueue;  // server/routes/route_queue.h

// Thread-safe. The handlers block while they wait for the metadata or other nodes.
class AlertRoutes {
 public:
  struct Parts {
    alerting::Evaluator& evaluator;
    alerting::RuleLists& rule_lists;
    HttpQueries& queries;
    queries::EventReader& reader;
    notify::Dispatcher& dispatcher;
    metadata::MetadataStore& metadata;
    const base::Clock& clock;
    std::function<bool()> catch_up;  // Empty on a single server.
  };

  explicit AlertRoutes(Parts parts) : parts_(std::move(parts)) {}

  // `work` must stop before this is destroyed.
  void add_to(Router& router, RouteQueue& work);

 private:
  Result<Response> list(const Request& request);
  Result<Response> group(const Request& request);

  // alert_query_routes.cc
  Result<Response> history(const Request& request, queries::QueryContext& context);
  Result<Response> test(const Request& request, queries::QueryContext& context);

  // silence_routes.cc
  Result<Response> list_silences(const Request& request);
  Result<Response> add_silence(const Request& request);
  Result<Response> remove_silence(const Request& request);

  void catch_up() const {
    if (parts_.catch_up) parts_.catch_up();  // Without a quorum, reads use this node's state.
  }

  const Parts parts_;
};

}  // namespace lynxdb::server
