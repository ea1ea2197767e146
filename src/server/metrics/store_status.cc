#include "server/metrics/store_status.h"

namespace lynxdb::server {

std::string_view to_string(HealthState state) {
  switch (state) {
    case HealthState::kHealthy:
      return "healthy";
    case HealthState::kDegraded:
      return "degraded";
    case HealthState::kUnhealthy:
      break;
  }
  return "unhealthy";
}

void write_health(metrics::MetricsText& out, std::string_view state) {
  out.family("health", "gauge", "1 for the current server state, as reported by /health.");
  for (const std::string_view each : {"healthy", "degraded", "unhealthy", "starting"})
    out.sample(state == each ? 1 : 0, {{"state", each}});
}

}  // namespace lynxdb::server
