// Any bytes as a message between copies of partitions: decoding reports damage or gives a message
// that survives encoding.
#include <cstdint>
#include <string>

#include "cluster/rpc/replica_codec.h"
#include "platform/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb;
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  const auto message = cluster::decode_replica_message(bytes);
  if (!message) return 0;
  const std::string once = cluster::encode(*message);
  const auto back = cluster::decode_replica_message(once);
  LYNXDB_CHECK(back.has_value());
  // Events may come back in another layout; the batch target compares their values.
  if (std::holds_alternative<cluster::Forward>(back->what)) return 0;
  LYNXDB_CHECK(cluster::encode(*back) == once);
  return 0;
}
