// Loki's push request as records, and its answers (docs/guide/protocols/loki.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "ingest/core/records.h"
#include "platform/base/result.h"

namespace lynxdb::protocols::loki {

enum class Encoding : std::uint8_t { kSnappyProtobuf, kJson };

struct PushOptions {
  Encoding encoding = Encoding::kJson;
  std::string_view tenant{};  // X-Scope-OrgID.
  std::size_t unpacked_bytes_max = 0;
};

struct Push {
  // Whether the same bytes again can only be a retry (BatchTimes).
  bool is_unique = false;
};

// Adds each entry of `body` to `records`, or refuses it there. Stops when they are too large.
// Errors: kParse; kOverloaded when snappy would unpack it to more than is allowed.
Result<Push> read_push(std::string_view body, const PushOptions& options, ingest::Records& records);

// The HTTP status for one of ours. Some clients give up on a batch only when it gets a 400.
int http_status(int status);

// One line on the entries that were refused; "" when all are stored.
std::string refused_entries(const ingest::RecordsOutcome& outcome);

}  // namespace lynxdb::protocols::loki
