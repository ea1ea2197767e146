// Any bytes as an OTLP request in either encoding: each record that is taken is valid JSON.
#include <cstdint>
#include <string_view>

#include "ingest/protocols/otlp/answers.h"
#include "ingest/protocols/otlp/logs_request.h"
#include "valid_records.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace otlp = lynxdb::protocols::otlp;
  const std::string_view body(reinterpret_cast<const char*>(data), size);
  for (const otlp::Encoding encoding : {otlp::Encoding::kJson, otlp::Encoding::kProtobuf}) {
    lynxdb::ingest::Records records({.line_bytes_max = 4096});
    if (otlp::read_logs(body, encoding, records).has_value()) check_valid_records(records);
  }
  (void)otlp::message_of_rpc_status(body);
  return 0;
}
