// OpenTelemetry's ExportLogsServiceRequest as records (docs/guide/protocols/otlp.md).
#pragma once

#include <cstdint>
#include <string_view>

#include "ingest/core/records.h"
#include "platform/base/result.h"

namespace lynxdb::protocols::otlp {

enum class Encoding : std::uint8_t { kProtobuf, kJson };

struct LogsRequest {
  // Whether the same bytes again can only be a retry (BatchTimes).
  bool is_unique = false;
};

// Adds each log record of `body` to `records`, or refuses it there. Stops when they are too large.
// Errors: kParse.
Result<LogsRequest> read_logs(std::string_view body, Encoding encoding, ingest::Records& records);

}  // namespace lynxdb::protocols::otlp
