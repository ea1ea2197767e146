#include "server/doors/http_door.h"

#include <utility>
#include <variant>

#include "ingest/core/observer.h"
#include "server/doors/door_words.h"
#include "server/ingest/ingest_request.h"
#include "server/routes/routes.h"

namespace lynxdb::server {
namespace {

ApiError decoding_error(const Error& error) {
  const bool is_too_large = error.code == ErrorCode::kOverloaded;
  return {.status = is_too_large ? 413 : 400,
          .code = is_too_large ? "PAYLOAD_TOO_LARGE" : "PARSE_ERROR",
          .message = error.message,
          .suggestion = error.suggestion};
}

void refuse_at_door(const HttpDoor& door, Exchange& exchange, const ApiError& error) {
  exchange.respond(refusal_response(door.refusal, exchange.request(), error));
}

void take_at_door(const HttpDoor& door, ingest::Ingester& ingester, const ExchangePtr& exchange) {
  const Request& request = exchange->request();
  const ingest::IngestLimits limits = ingester.limits();
  // A door with a compression of its own reads every other type as compressed protobuf.
  const bool is_text = has_media_type(request, "application/json") ||
                       (door.own_encoding.empty() && has_media_type(request, "text/plain"));
  const auto body = (is_text ? unpacked_text : unpacked)(*exchange, limits.body_bytes_max,
                                                         ingester.counters(), door.own_encoding);
  if (const auto* error = std::get_if<ApiError>(&body))
    return refuse_at_door(door, *exchange, *error);
  const std::string_view bytes = std::get<ingest::Body>(body).view();
  ingest::Origin origin = origin_of(request);
  origin.wire_crc = wire_crc(request, origin, bytes);
  ingest::Records records(limits, ingester.source_names(),
                          [&](std::size_t more) { return exchange->body_memory().add(more); });
  const Result<> decoded =
      door.decode(request, without_byte_order_mark(bytes), limits, records, origin);
  if (!decoded) return refuse_at_door(door, *exchange, decoding_error(decoded.error()));
  separate_if_recoded(std::get<ingest::Body>(body), origin);
  ingest::RecordsDone done = [door, exchange](const ingest::RecordsOutcome& outcome) {
    if (outcome.refusal) return refuse_at_door(door, *exchange, door_error(*outcome.refusal));
    exchange->respond(door.answer(exchange->request(), outcome));
  };
  ingest::observe(origin.observer, done);
  ingest::store_records(ingester, records, std::move(origin), std::move(done));
}

}  // namespace

ApiError door_error(const ingest::Refusal& refusal) {
  ApiError error = api_error(refusal);
  if (ingest::is_for_now(refusal.reason)) {
    if (error.status != 429) error.status = 503;
  } else if (refusal.reason != ingest::Reason::kForbidden &&
             refusal.reason != ingest::Reason::kTooLarge) {
    error.status = 400;
  }
  return error;
}

std::string_view without_byte_order_mark(std::string_view body) {
  constexpr std::string_view kMark = "\xef\xbb\xbf";
  if (!body.starts_with(kMark)) return body;
  const std::string_view rest = body.substr(kMark.size());
  return rest.starts_with('{') || rest.starts_with('[') ? rest : body;
}

Route door_route(std::string pattern, const HttpDoor& door, ingest::Ingester& ingester) {
  const auto handle = [door, &ingester](const ExchangePtr& exchange) {
    const auto refusal = submit_request(ingester, exchange->request(), [door, &ingester, exchange] {
      take_at_door(door, ingester, exchange);
    });
    if (refusal) refuse_at_door(door, *exchange, door_error(*refusal));
  };
  return {.method = Method::kPost,
          .pattern = std::move(pattern),
          .needs = auth::Permission::kIngest,
          .handler = handle,
          .body_bytes_max = ingester.limits().body_bytes_max,
          .body_setting = kBodySetting,
          .refusal = door.refusal};
}

}  // namespace lynxdb::server
