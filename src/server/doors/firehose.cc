#include "server/doors/firehose.h"

#include <algorithm>
#include <string>

#include "data/event/json_writer.h"
#include "ingest/protocols/firehose/request.h"
#include "platform/base/clock.h"
#include "server/doors/door_words.h"
#include "server/doors/http_door.h"
#include "server/http/compression.h"
#include "services/auth/token.h"

namespace lynxdb::server {
namespace {

constexpr std::string_view kFirehoseIdHeader = "X-Amz-Firehose-Request-Id";

Result<> decode_firehose(const Request& request, std::string_view body,
                         const ingest::IngestLimits& limits, ingest::Records& records,
                         ingest::Origin& origin) {
  protocols::firehose::RequestOptions options{
      .common_attributes = request.headers.get("X-Amz-Firehose-Common-Attributes"),
      .source_arn = request.headers.get("X-Amz-Firehose-Source-Arn"),
      .joins_lines = origin.multiline.empty() ? limits.joins_lines : origin.multiline == "true",
      .gunzip = [](std::string_view packed, std::size_t bytes_max) {
        return unpack(packed, ContentCoding::kGzip, bytes_max, 0);
      }};
  // The same as the limit on decoded events.
  options.unpacked_bytes_max = std::max(options.unpacked_bytes_max, 4 * limits.body_bytes_max);
  const std::string id = TRY(protocols::firehose::read_request(body, options, records));
  origin.batch_id = request.headers.find(kFirehoseIdHeader).value_or(id);
  if (!origin.batch_id.empty()) return {};
  return Error{ErrorCode::kParse, "the request has no id", "send X-Amz-Firehose-Request-Id"};
}

// Firehose has no partial success, and a failure holds up the stream until its retries end. That is
// worth it only if nothing was stored and the backup bucket can save something.
Response answer_firehose(const Request& /*request*/, const ingest::RecordsOutcome& outcome) {
  if (outcome.stored > 0) return {};
  for (const ingest::RefusedRecord& refused : outcome.all_refused)
    if (refused.reason != ingest::Reason::kExpired)
      return validation_error("no event could be stored: " + refused.message);
  return {};
}

std::string firehose_error_message(const Response& response) {
  constexpr std::size_t kMessageBytesMax = 8192;
  if (response.error == nullptr) return std::string(reason_phrase(response.status));
  ApiError error = *response.error;
  if (error.code == "AUTH_REQUIRED") error.suggestion = "set it as the stream's access key";
  if (error.status == 404) error.suggestion = "use the path " + std::string(kFirehosePath);
  return auth::redacted(one_line(error)).substr(0, kMessageBytesMax);
}

}  // namespace

Route firehose_route(ingest::Ingester& ingester) {
  return door_route(std::string(kFirehosePath),
                    {.decode = decode_firehose, .answer = answer_firehose}, ingester);
}

void reroute_firehose(Request& head) {
  std::string_view path = head.path;
  if (path.ends_with('/')) path.remove_suffix(1);
  if ((path == "/api/v1/ingest" || path == "/api/v1/ingest/raw") &&
      head.headers.find(kFirehoseIdHeader))
    head.path = kFirehosePath;
}

bool convert_for_firehose(const Request& request, Response& response) {
  if (request.method != Method::kPost) return false;
  const std::optional<std::string_view> id = request.headers.find(kFirehoseIdHeader);
  const bool has_failed = response.status >= 400;
  // Other routes keep their own replies: Firehose also speaks Splunk's and OpenSearch's protocols.
  const bool has_no_route = response.status == 404 || response.status == 405;
  if (!request.path.starts_with(kFirehosePath) && !(id && has_no_route)) return false;
  response.body.clear();
  event::JsonWriter out(response.body);
  out.begin_object().member(
      "requestId", id ? std::string(*id) : protocols::firehose::request_id_of(request.body_view()));
  out.member("timestamp", base::real_clock().wall_ns() / 1'000'000);
  if (has_failed) out.member("errorMessage", firehose_error_message(response));
  out.end_object();
  response.content_type = "application/json";
  // After a 413, Firehose neither retries the batch nor copies it to the backup bucket.
  if (response.status == 413) response.status = 400;
  return true;
}

}  // namespace lynxdb::server
