#include "ingest/protocols/loki/push.h"

#include <snappy.h>

#include "ingest/protocols/loki/stream_writer.h"

namespace lynxdb::protocols::loki {
namespace {

Result<std::string> without_snappy(std::string_view packed, std::size_t bytes_max) {
  const Error malformed{ErrorCode::kParse, "the request is truncated or not a snappy block",
                        "send protobuf in snappy's block format, or JSON with Content-Type: "
                        "application/json"};
  std::size_t bytes = 0;
  if (!snappy::GetUncompressedLength(packed.data(), packed.size(), &bytes)) return malformed;
  if (bytes > bytes_max)
    return Error{ErrorCode::kOverloaded,
                 "the request decompresses to more than " + std::to_string(bytes_max) + " bytes",
                 "send smaller batches, or raise ingest.max_body_size"};
  std::string unpacked;
  if (!snappy::Uncompress(packed.data(), packed.size(), &unpacked)) return malformed;
  return unpacked;
}

}  // namespace

Result<Push> read_push(std::string_view body, const PushOptions& options,
                       ingest::Records& records) {
  if (body.empty()) return Push{};
  StreamWriter writer(records, options.tenant);
  if (options.encoding == Encoding::kJson) {
    TRY(read_json_push(body, writer));
  } else {
    const std::string protobuf = TRY(without_snappy(body, options.unpacked_bytes_max));
    TRY(read_protobuf_push(protobuf, writer));
  }
  return Push{.is_unique = writer.is_unique()};
}

int http_status(int status) {
  if (status >= 500 || status == 408) return 503;
  return status == 401 || status == 403 || status == 413 || status == 429 ? status : 400;
}

std::string refused_entries(const ingest::RecordsOutcome& outcome) {
  if (outcome.refused == 0) return {};
  std::string line = std::to_string(outcome.refused) + " of " +
                     std::to_string(outcome.refused + outcome.stored) + " entries were refused";
  if (outcome.stored > 0) line += ", the others are stored";
  if (outcome.first_refused)
    line += "; entry " + std::to_string(outcome.first_refused->number + 1) + ": " +
            outcome.first_refused->message;
  return line;
}

}  // namespace lynxdb::protocols::loki
