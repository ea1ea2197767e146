// Datadog's intake of logs, and its check of a key.
#include <fmt/format.h>

#include "ingest/protocols/datadog/logs.h"
#include "ingest/protocols/json_values.h"
#include "server/doors/door_words.h"
#include "server/doors/http_door.h"
#include "server/routes/routes.h"
#include "server/shippers/delivery.h"

namespace lynxdb::server {
namespace {

namespace datadog = protocols::datadog;

Result<> decode_datadog(const Request& request, std::string_view body, const ingest::IngestLimits&,
                        ingest::Records& records, ingest::Origin& origin) {
  protocols::BatchTimes times;
  const datadog::Shared shared{
      .ddtags = request.query.get("ddtags"),
      .ddsource = request.query.get("ddsource"),
      .service = request.query.get("service"),
      .hostname = request.query.get("hostname"),
      .time_ns = protocols::time_in(request.headers.get("dd-message-timestamp")),
      .times = &times};
  if (has_media_type(request, "text/plain"))
    datadog::read_text_logs(body, shared, records);
  else
    TRY(datadog::read_logs(body, shared, records));
  if (times.identify_batch()) know_by_content(records, origin);
  return {};
}

// The agent logs a 400 and goes on with its next batch.
Response datadog_answer(const Request& request, const ingest::RecordsOutcome& outcome) {
  if (!outcome.first_refused || hides_rejections(request))
    return Response{.status = 202, .body = datadog::accepted_json(outcome)};
  return Response{.status = 400,
                  .body = datadog::error_json(
                      400, reason_phrase(400),
                      fmt::format("logs not stored: {}, stored: {}; the first is number {}: {}",
                                  outcome.refused, outcome.stored, outcome.first_refused->number,
                                  outcome.first_refused->message))};
}

Response datadog_refusal(const Request&, const ApiError& error) {
  Response response;
  response.status = error.code == "INVALID_TOKEN" ? 403 : error.status;
  response.body = datadog::error_json(
      response.status, reason_phrase(response.status),
      error.code == "AUTH_REQUIRED" ? "send an API key in the header DD-API-KEY" : one_line(error));
  return response;
}

void confirm_datadog_key(const ExchangePtr& exchange) {
  exchange->respond({.body = R"({"valid":true})"});
}

}  // namespace

void add_datadog_routes(Router& router, Api& api) {
  const HttpDoor door{
      .decode = decode_datadog, .answer = datadog_answer, .refusal = datadog_refusal};
  for (const char* pattern : {"/api/v2/logs", "/v1/input"})
    router.add(door_route(pattern, door, api.ingest));
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/validate",
              .needs = auth::Permission::kIngest,
              .handler = confirm_datadog_key,
              .refusal = datadog_refusal});
}

}  // namespace lynxdb::server
