// /api/v1/alerts and /api/v1/silences. Rules are changed through /api/v1/definitions.
#pragma once

#include <string>

#include "server/activity/inquiry.h"
#include "server/alerts/evaluator.h"
#include "server/http/router.h"

namespace lynxdb::server {

// Thread-safe. The handlers block while they wait for the metadata or other nodes.
class AlertRoutes {
 public:
  struct Parts {
    Evaluator& evaluator;
    QueryService& queries;
    notify::Dispatcher& dispatcher;
    metadata::MetadataStore& metadata;
    const base::Clock& clock;
    std::function<bool()> catch_up;  // Both are empty on a single server.
    AskNodes ask_nodes;
  };

  explicit AlertRoutes(Parts parts) : parts_(std::move(parts)) {}

  // `work` must stop before this is destroyed.
  void add_to(Router& router, ingest::WorkQueue& work);
  // For another node's GET /alerts (docs/formats/alerts.md).
  std::string answer(const Inquiry& inquiry);

 private:
  Result<Response> list(const Request& request);
  Result<Response> group(const Request& request);

  // alert_query_routes.cc
  Result<Response> history(const Request& request, QueryContext& context);
  Result<Response> test(const Request& request, QueryContext& context);

  // silence_routes.cc
  Result<Response> list_silences(const Request& request);
  Result<Response> add_silence(const Request& request);
  Result<Response> remove_silence(const Request& request);

  void catch_up() const {
    if (parts_.catch_up) parts_.catch_up();  // Without a quorum, reads use this node's state.
  }

  const Parts parts_;
};

// The caller's own audience, or the one that an unrestricted caller names. Errors: kForbidden.
Result<std::string> alert_audience(const Request& request, std::string_view named);

}  // namespace lynxdb::server
