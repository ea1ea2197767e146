// Any bytes as a certificate from the object store or as a node's key file: they are refused, or
// give something that reads back the same.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "cluster/rpc/node_certificate.h"
#include "platform/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb::cluster;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto certificate = parse_node_certificate(text);
  if (certificate) LYNXDB_CHECK(parse_node_certificate(certificate->pem)->id == certificate->id);
  if (const auto key = parse_node_key(text)) LYNXDB_CHECK(key->certificate.id == certificate->id);
  return 0;
}
