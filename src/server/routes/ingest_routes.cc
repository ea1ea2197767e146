// POST /ingest, /ingest/raw, /ingest/firehose.
#include <algorithm>
#include <variant>

#include "data/event/json_writer.h"
#include "ingest/core/lines.h"
#include "ingest/core/observer.h"
#include "ingest/protocols/firehose/request.h"
#include "platform/base/text.h"
#include "server/doors/firehose.h"
#include "server/exact/exact_import.h"
#include "server/ingest/ingest_request.h"
#include "server/routes/routes.h"
#include "server/shippers/delivery.h"

namespace lynxdb::server {
namespace {

using ingest::LinesOutcome;
using ingest::Reason;

ingest::BodyType body_type(std::string_view content_type) {
  const std::string_view type = base::trim(content_type.substr(0, content_type.find(';')), " ");
  if (base::equal_ignoring_case(type, "application/json")) return ingest::BodyType::kJson;
  if (base::equal_ignoring_case(type, "application/x-ndjson")) return ingest::BodyType::kJsonLines;
  if (base::equal_ignoring_case(type, "text/plain")) return ingest::BodyType::kText;
  return ingest::BodyType::kUnknown;
}

std::string_view code_of(Reason reason) {
  if (reason == Reason::kTooLarge) return "EVENT_TOO_LARGE";
  if (reason == Reason::kExpired) return "EVENT_TOO_OLD";
  return reason == Reason::kMalformed ? "PARSE_ERROR" : "VALIDATION_ERROR";
}

void write_errors(event::JsonWriter& out, const LinesOutcome& outcome) {
  out.name("errors").begin_array();
  for (const ingest::RefusedLine& refused : outcome.refused_lines) {
    out.begin_object().member("index", refused.line).member("code", code_of(refused.reason));
    out.member("message", refused.message).end_object();
  }
  out.end_array();
  if (!outcome.oversized.empty()) out.name("oversized").strings(outcome.oversized);
}

Response accepted(const Request& request, const LinesOutcome& outcome) {
  Response response;
  response.status = outcome.refused == 0 || hides_rejections(request) ? 200 : 207;
  event::JsonWriter out(response.body);
  out.begin_object().name("data").begin_object();
  out.member("accepted", outcome.stored).member("failed", outcome.refused);
  if (outcome.refused > 0) write_errors(out, outcome);
  out.end_object();
  if (!outcome.hints.empty())
    out.name("meta").begin_object().name("hints").strings(outcome.hints).end_object();
  out.end_object();
  response.body += '\n';
  return response;
}

Response nothing_accepted(const LinesOutcome& outcome) {
  const bool all_too_large = std::ranges::all_of(
      outcome.refused_lines,
      [](const ingest::RefusedLine& refused) { return refused.reason == Reason::kTooLarge; });
  ApiError error{.status = all_too_large ? 413 : 400,
                 .code = all_too_large           ? "EVENT_TOO_LARGE"
                         : outcome.declared_json ? "INVALID_JSON"
                                                 : "PARSE_ERROR",
                 .message = "no event could be stored: " + outcome.refused_lines.front().message};
  event::JsonObject out;
  out.member("failed", outcome.refused);
  write_errors(out, outcome);
  error.more = "\"details\":" + out.finish();
  return error_response(error);
}

Response response_to(const Request& request, const LinesOutcome& outcome) {
  if (outcome.refusal) return error_response(api_error(*outcome.refusal));
  const bool all_failed = outcome.refused > 0 && outcome.stored + outcome.expired == 0;
  return all_failed ? nothing_accepted(outcome) : accepted(request, outcome);
}

// The generic HTTP outputs of shippers wrap each line in a document. Manticore is Logstash's
// client.
bool is_from_shipper(const Request& request) {
  const std::string_view agent = request.headers.get("User-Agent");
  return agent.starts_with("Vector/") || agent.starts_with("Fluent-Bit") ||
         agent.starts_with("Logstash") || agent.starts_with("Manticore");
}

void store(ingest::Ingester& ingester, const ExchangePtr& exchange, bool lines_only) {
  const Request& request = exchange->request();
  auto body = unpacked(*exchange, ingester.limits().body_bytes_max, ingester.counters());
  if (const auto* refusal = std::get_if<ApiError>(&body))
    return exchange->respond(error_response(*refusal));
  if (!lines_only && protocols::firehose::looks_like_request(std::get<ingest::Body>(body).view()))
    return exchange->respond(validation_error(
        "the body is a Firehose delivery, but the header X-Amz-Firehose-Request-Id is missing",
        "send it to " + std::string(kFirehosePath) + ", which decodes its Base64 records"));
  ingest::Origin origin = origin_of(request);
  if (is_from_shipper(request)) origin.shipped_line = event::ShippedLine::kLogOrMessage;
  ingest::LinesDone done = [exchange](const LinesOutcome& outcome) {
    exchange->respond(response_to(exchange->request(), outcome));
  };
  ingest::observe(origin.observer, done);
  ingest::store_lines(
      ingester,
      {.body = std::get<ingest::Body>(std::move(body)),
       .hints = {.type = body_type(request.headers.get("Content-Type")),
                 .format = format_of(request),
                 .lines_only = lines_only,
                 .is_part = !request.headers.get("X-LynxDB-Part").empty(),
                 .charset = charset_of(request)},
       .origin = std::move(origin),
       .reserve = memory_of(*exchange),
       .returns_oversized = !request.headers.get("X-LynxDB-Return-Oversized").empty()},
      std::move(done));
}

}  // namespace

void add_ingest_routes(Router& router, Api& api) {
  const std::size_t body_bytes_max = api.ingest.limits().body_bytes_max;
  const auto add = [&](std::string pattern, bool lines_only) {
    const auto handle = [&api, &ingester = api.ingest, lines_only](const ExchangePtr& exchange) {
      if (format_of(exchange->request()) == "exact")
        return import_exact_events(api, exchange, [exchange](const LinesOutcome& outcome) {
          exchange->respond(response_to(exchange->request(), outcome));
        });
      const auto refusal = submit_request(
          ingester, exchange->request(),
          [&ingester, exchange, lines_only] { store(ingester, exchange, lines_only); });
      if (refusal) exchange->respond(error_response(api_error(*refusal)));
    };
    router.add({.method = Method::kPost,
                .pattern = std::move(pattern),
                .needs = auth::Permission::kIngest,
                .handler = handle,
                .body_bytes_max = body_bytes_max,
                .parameters = {{"source", "sourcetype", "index", "host", "format", "time",
                                "time_field", "multiline"}},
                .body_setting = kBodySetting});
  };
  add("/api/v1/ingest", false);
  add("/api/v1/ingest/raw", true);
  router.add(firehose_route(api.ingest));
}

}  // namespace lynxdb::server
