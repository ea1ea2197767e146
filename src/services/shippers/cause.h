// Why a shipper's data was refused, in the same terms for every protocol.
#pragma once

#include <cstdint>
#include <string_view>

#include "ingest/core/refusal.h"

namespace lynxdb::shippers {

enum class Cause : std::uint8_t {
  kAuthentication,
  kForbidden,
  kNetwork,
  kTls,
  kUnknownPath,
  kUnsupported,
  kMalformed,
  kInvalid,
  kTooLarge,
  kExpired,
  kIndexLimit,
  kBatchConflict,
  kLost,
  kInterrupted,
  kRateLimited,
  kQuota,
  kOverloaded,
  kUnavailable,
};

struct CauseInfo {
  std::string_view name;    // Part of the API.
  std::string_view remedy;  // For errors that bring none.
  bool is_retryable = false;
};

CauseInfo describe(Cause cause);

Cause cause_of(ingest::Reason reason);

}  // namespace lynxdb::shippers
