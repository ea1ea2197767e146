#include "server/metrics/store_status.h"

namespace lynxdb::server {

// Those of HealthState, and then one that only the metrics have.
constexpr std::string_view kHealthNames[] = {"healthy", "degraded", "unhealthy", "starting"};

std::string_view to_string(HealthState state) { return kHealthNames[static_cast<int>(state)]; }

void write_health(metrics::MetricsText& out, std::string_view state) {
  out.family("health", "gauge", "1 for the current server state, as reported by /health.");
  for (const std::string_view each : kHealthNames)
    out.sample(state == each ? 1 : 0, {{"state", each}});
}

}  // namespace lynxdb::server
