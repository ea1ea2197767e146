#include "cli/demo/demo_alerts.h"

#include <string>
#include <string_view>

namespace lynxdb::cli {
namespace {

constexpr std::string_view kDemoAlerts = R"(alerts: demo
interval: 5s
query_offset: 1s
rules:
  - alert: Deadlock
    expr: source=postgres "deadlock detected"
    by: [host]
    repeat: 1m
  - alert: GatewayErrors
    expr: source=api-gateway status>=500 | stats count by service | where count >= 2
    window: 30s
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.service }} failed {{ $value }} requests in 30 seconds"
)";

}  // namespace

Result<> define_demo_alerts(client::HttpClient& client) {
  const client::Response response = TRY(client.send({.method = "PUT",
                                                     .path = "/api/v1/definitions/alerts/demo",
                                                     .headers = {{"If-None-Match", "*"}},
                                                     .body = kDemoAlerts,
                                                     .total_max = std::chrono::seconds(20)}));
  if (response.status == 200 || response.status == 412) return {};
  return Error{ErrorCode::kUnavailable, "the server answered " + std::to_string(response.status)};
}

}  // namespace lynxdb::cli
