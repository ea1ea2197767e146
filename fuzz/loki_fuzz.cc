// Any bytes as a push to Loki, in JSON, in snappy, or as the protobuf in that, and as labels: each
// record that is taken is valid JSON.
#include <snappy.h>

#include <cstdint>
#include <string>
#include <string_view>

#include "ingest/protocols/loki/labels.h"
#include "ingest/protocols/loki/push.h"
#include "valid_records.h"

namespace loki = lynxdb::protocols::loki;

static void push(std::string_view body, loki::Encoding encoding) {
  lynxdb::ingest::Records records({.line_bytes_max = 4096});
  const loki::PushOptions options{
      .encoding = encoding, .tenant = body.substr(0, 4), .unpacked_bytes_max = 1U << 20U};
  if (loki::read_push(body, options, records).has_value()) check_valid_records(records);
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view body(reinterpret_cast<const char*>(data), size);
  push(body, loki::Encoding::kJson);
  push(body, loki::Encoding::kSnappyProtobuf);
  std::string packed;
  snappy::Compress(body.data(), body.size(), &packed);
  push(packed, loki::Encoding::kSnappyProtobuf);
  (void)loki::read_labels(body);
  return 0;
}
