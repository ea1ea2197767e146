// Decodes the body of a Firehose delivery: Base64 records that hold CloudWatch Logs messages, JSON
// objects or text, each of which may be gzipped. All functions accept any bytes.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "ingest/core/records.h"
#include "platform/base/result.h"

namespace lynxdb::protocols::firehose {

struct RequestOptions {
  std::string_view common_attributes{};  // The header's JSON, or empty.
  std::string_view source_arn{};
  bool joins_lines = true;
  std::size_t unpacked_bytes_max = std::size_t{16} << 20U;  // For all gzipped records together.
  // Removes one layer of gzip. Fails with kOverloaded if the result would exceed the size.
  std::function<Result<std::string>(std::string_view, std::size_t)> gunzip{};
};

// Returns the body's request id, or "". The records do not depend on the request's timestamp, which
// may change in a retry. One record is unpacked at a time; a damaged or binary one is refused
// alone. Errors, after which nothing may be stored: kParse, and kOverloaded for too much expansion.
Result<std::string> read_request(std::string_view body, const RequestOptions& options,
                                 ingest::Records& records);

// The body's request id, or "".
std::string request_id_of(std::string_view body);

// Whether the body has the members of a delivery and no others.
bool looks_like_request(std::string_view body);

}  // namespace lynxdb::protocols::firehose
