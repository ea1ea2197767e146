#include "server/metrics/metric_names.h"

#include "server/auth/upgraded_store.h"
#include "services/auth/token.h"

namespace lynxdb::server {

void MetricNames::configure(const config::AuthConfig& config) {
  if (!config.public_metrics || config.public_metric_names == "hide")
    setting_ = Setting::kHide;
  else
    setting_ = config.public_metric_names == "show" ? Setting::kShow : Setting::kAuto;
}

bool MetricNames::are_keys_enforced() const {
  return gate_.authority().mode() == auth::Mode::kEnforce;
}

bool MetricNames::are_shown_to(const Request& request) const {
  // A request has a caller only if the gate has checked its key.
  if (request.caller != nullptr || !are_keys_enforced()) return true;
  const Setting setting = setting_;
  if (setting == Setting::kShow || (setting == Setting::kAuto && is_upgraded_store(sink_)))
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

std::optional<std::string> MetricNames::warning() const {
  if (setting_ != Setting::kAuto || !are_keys_enforced() || !is_upgraded_store(sink_))
    return std::nullopt;
  return "/metrics shows the names of indexes, sources, keys and pipelines without a key: give the "
         "scraper a key and set auth.public_metric_names to hide, or set it to show";
}

}  // namespace lynxdb::server
