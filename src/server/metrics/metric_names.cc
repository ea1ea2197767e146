#include "server/metrics/metric_names.h"

#include "services/auth/token.h"

namespace lynxdb::server {

void MetricNames::configure(const config::AuthConfig& config) {
  are_public_ = config.public_metrics && config.public_metric_names == "show";
}

bool MetricNames::are_shown_to(const Request& request) const {
  // A request has a caller only if the gate has checked its key.
  if (request.caller != nullptr || are_public_ || gate_.authority().mode() != auth::Mode::kEnforce)
    return true;
  // A scrape without a key is allowed, so it must not be audited as a refusal.
  if (request.headers.get("X-LynxDB-Token").empty() &&
      !auth::holds_token(auth::read_authorization(request.headers.get("Authorization")).token))
    return false;
  Request head;
  head.method_text = request.method_text;
  head.headers = request.headers;
  head.client = request.client;
  head.peer = request.peer;
  Route route;
  route.pattern = "/metrics";
  route.needs = auth::Permission::kMonitor;
  return !gate_.admit(head, route).has_value();
}

}  // namespace lynxdb::server
