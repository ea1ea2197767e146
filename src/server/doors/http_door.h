// What all doors over HTTP share: keys, limits, compression, labels and the way to the store.
#pragma once

#include <string>
#include <string_view>

#include "ingest/core/records.h"
#include "platform/base/result.h"
#include "server/http/errors.h"
#include "server/http/router.h"

namespace lynxdb::server {

struct HttpDoor {
  // On a worker. `body` is without its Content-Encoding, and kBodyPaddingBytes follow it. `origin`
  // has the labels and the batch id of our own headers and parameters (X-Index, ?source=), which
  // the door may change. Errors: kOverloaded for a body that is too large; all others mean that it
  // can never be stored.
  Result<> (*decode)(const Request& request, std::string_view body,
                     const ingest::IngestLimits& limits, ingest::Records& records,
                     ingest::Origin& origin) = nullptr;
  // When nothing failed the request as a whole.
  Response (*answer)(const Request& request, const ingest::RecordsOutcome& outcome) = nullptr;
  // For all else: 400, 401, 403, 413, 415, and 429 or 503 for what should come again. The error of
  // `decode` is a 400 or a 413 with its message. Retry-After is added afterwards.
  Response (*refusal)(const Request& request, const ApiError& error) = nullptr;
  // A Content-Encoding that `decode` takes off itself.
  std::string_view own_encoding{};
};

// Shippers repeat what gets 429 or 503, and most of them drop what gets 400.
ApiError door_error(const ingest::Refusal& refusal);

// JSON from Windows may begin with a byte order mark.
std::string_view without_byte_order_mark(std::string_view body);

// POST to `pattern`, for keys that may ingest.
Route door_route(std::string pattern, const HttpDoor& door, ingest::Ingester& ingester);

}  // namespace lynxdb::server
