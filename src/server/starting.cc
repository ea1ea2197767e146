#include "server/starting.h"

#include <algorithm>
#include <string_view>

#include "data/event/json_writer.h"
#include "server/doors/hec_routes.h"
#include "server/http/errors.h"
#include "server/metrics/store_status.h"
#include "server/routes/metrics_page.h"

namespace lynxdb::server {
namespace {

Response health_response(const StartStage& stage) {
  Response response;
  response.status = 503;
  response.headers.add("Retry-After", "1");
  event::JsonWriter out(response.body);
  out.begin_object().member("status", "starting").member("reason", stage.reason);
  out.member("waits_for", stage.waits_for);
  if (!stage.remedy.empty()) out.member("remedy", stage.remedy);
  if (stage.done) out.member("progress", *stage.done);
  out.end_object();
  response.body += '\n';
  return response;
}

// Who gets no answer takes the server for dead.
Response metrics_while_starting(const StartStage& stage) {
  metrics::MetricsText out;
  write_health(out, "starting");
  out.family("start_progress", "gauge", "Startup progress of the server, from 0 to 1.");
  out.sample(stage.done.value_or(0), {{"waits_for", stage.waits_for}});
  return metrics_page(out);
}

// Of Elasticsearch's clients some take any answer for a success (routes/es_routes.cc).
bool may_lose_events(const Request& request) {
  if (request.method != Method::kPost && request.method != Method::kPut) return false;
  constexpr std::string_view kStores[] = {"/_bulk", "/_doc", "/_create"};
  return std::ranges::any_of(
      kStores, [&](std::string_view name) { return request.path.find(name) != std::string::npos; });
}

}  // namespace

Front::Plan answer_while_starting(const Request& request, const StartStage& stage) {
  if (may_lose_events(request)) return {.route = nullptr, .answer = std::nullopt, .hangs_up = true};
  if (request.path == "/metrics")
    return {.route = nullptr, .answer = metrics_while_starting(stage), .hangs_up = false};
  if (request.path == "/health/live") {
    Response alive;
    alive.body = "{\"status\":\"ok\"}\n";
    return {.route = nullptr, .answer = std::move(alive), .hangs_up = false};
  }
  const bool is_health = request.path == "/health" || request.path == "/api/v1/health" ||
                         request.path == "/health/ready";
  const ApiError why{
      .status = 503, .code = "STARTING", .message = "the server is starting: " + stage.reason};
  std::optional<Response> response =
      is_health ? health_response(stage) : hec_while_starting(request, why);
  if (!response) response = error_response(why);
  // systemd-journal-upload ends at a refusal, and systemd soon stops starting it again.
  const bool may_wait = request.method == Method::kPost && request.path == "/upload";
  return {.route = nullptr, .answer = std::move(response), .may_wait = may_wait};
}

}  // namespace lynxdb::server
