// The usage history and quota reports, which come from a file and from other nodes.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "ingest/usage/history.h"
#include "ingest/usage/quotas.h"
#include "platform/base/bytes.h"
#include "platform/base/check.h"
#include "platform/base/hash.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace usage = lynxdb::usage;
  std::string bytes(std::string_view(reinterpret_cast<const char*>(data), size));
  if (const auto report = usage::QuotaReport::decode(bytes))
    LYNXDB_CHECK(usage::QuotaReport::decode(report->encode())->entries.size() ==
                 report->entries.size());
  lynxdb::base::put_fixed(lynxdb::base::crc32c(bytes), bytes);
  if (const auto rows = usage::decode_rows(bytes)) {
    LYNXDB_CHECK(usage::decode_rows(usage::encode_rows(*rows))->size() == rows->size());
    usage::History history;
    history.restore(*rows);
    history.roll_up(1'800'000'000);
  }
  return 0;
}
