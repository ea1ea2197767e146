// OpenTelemetry's logs over HTTP. Those over gRPC come here, too (otlp_grpc.h).
#include "ingest/protocols/otlp/answers.h"
#include "ingest/protocols/otlp/logs_request.h"
#include "server/doors/door_words.h"
#include "server/doors/http_door.h"
#include "server/doors/otlp_grpc.h"
#include "server/routes/routes.h"

namespace lynxdb::server {
namespace {

protocols::otlp::Encoding otlp_encoding(const Request& request) {
  return has_media_type(request, kProtobuf) || has_media_type(request, "application/protobuf")
             ? protocols::otlp::Encoding::kProtobuf
             : protocols::otlp::Encoding::kJson;
}

// Clients compare the type with their own as a whole, so it has no charset.
Response otlp_response(const Request& request, int status, std::string body) {
  const bool is_json = otlp_encoding(request) == protocols::otlp::Encoding::kJson;
  return {.status = status,
          .content_type = std::string(is_json ? "application/json" : kProtobuf),
          .body = std::move(body)};
}

Result<> decode_otlp(const Request& request, std::string_view body,
                     const ingest::IngestLimits& /*limits*/, ingest::Records& records,
                     ingest::Origin& origin) {
  const protocols::otlp::LogsRequest logs =
      TRY(protocols::otlp::read_logs(body, otlp_encoding(request), records));
  origin.tenant = request.headers.get("X-Scope-OrgID");
  origin.shares_batch_id = logs.is_unique && origin.batch_id.empty();
  if (logs.is_unique) know_by_content(records, origin);
  return {};
}

Response answer_otlp(const Request& request, const ingest::RecordsOutcome& outcome) {
  return otlp_response(request, 200,
                       protocols::otlp::export_response(outcome, otlp_encoding(request)));
}

Response refuse_otlp(const Request& request, const ApiError& error) {
  return otlp_response(request, protocols::otlp::http_status(error.status),
                       protocols::otlp::rpc_status(error.status, one_line(error),
                                                   std::chrono::seconds(error.retry_after_s),
                                                   otlp_encoding(request)));
}

}  // namespace

void add_otlp_routes(Router& router, Api& api) {
  const HttpDoor door{.decode = decode_otlp, .answer = answer_otlp, .refusal = refuse_otlp};
  for (const std::string base : {"", "/otlp", "/api/v1/otlp"})
    router.add(door_route(base + std::string(kOtlpLogsPath), door, api.ingest));
}

}  // namespace lynxdb::server
