// Loki's push, and the question for readiness that its clients ask.
#include "ingest/protocols/loki/push.h"
#include "server/doors/door_words.h"
#include "server/doors/http_door.h"
#include "server/loki/read_routes.h"
#include "server/routes/routes.h"

namespace lynxdb::server {
namespace {

Response loki_response(int status, std::string_view line) {
  Response response{.status = status, .content_type = std::string(kPlainText)};
  if (!line.empty()) response.body = std::string(line) + '\n';
  return response;
}

// Promtail names no Content-Encoding: the type alone says that there is snappy.
Result<> decode_loki(const Request& request, std::string_view body,
                     const ingest::IngestLimits& limits, ingest::Records& records,
                     ingest::Origin& origin) {
  const protocols::loki::PushOptions options{
      .encoding = has_media_type(request, "application/json")
                      ? protocols::loki::Encoding::kJson
                      : protocols::loki::Encoding::kSnappyProtobuf,
      .tenant = request.headers.get("X-Scope-OrgID"),
      .unpacked_bytes_max = limits.body_bytes_max};
  const protocols::loki::Push push = TRY(protocols::loki::read_push(body, options, records));
  if (push.is_unique) know_by_content(records, origin);
  return {};
}

Response answer_loki(const Request& /*request*/, const ingest::RecordsOutcome& outcome) {
  return loki_response(outcome.refused == 0 ? 204 : 400, protocols::loki::refused_entries(outcome));
}

Response refuse_loki(const Request& /*request*/, const ApiError& error) {
  Response response = loki_response(protocols::loki::http_status(error.status), one_line(error));
  // Tells a refused request from rejected entries, since Loki's status for both is 400.
  response.headers.add("X-LynxDB-Error", std::string(error.code));
  return response;
}

Response readiness(const Api& api) {
  const Health health = health_of(api);
  if (health.state != HealthState::kUnhealthy) return loki_response(200, "ready");
  return loki_response(503, "not ready: " + health.reason);
}

}  // namespace

void add_loki_routes(Router& router, Api& api) {
  router.add(door_route("/loki/api/v1/push",
                        {.decode = decode_loki,
                         .answer = answer_loki,
                         .refusal = refuse_loki,
                         .own_encoding = "snappy"},
                        api.ingest));
  router.add({.method = Method::kGet,
              .pattern = "/ready",
              .needs = auth::Permission::kNone,
              .handler = [&api](const ExchangePtr& exchange) { exchange->respond(readiness(api)); },
              .always = true});
  add_loki_read_routes(router, api);
}

}  // namespace lynxdb::server
