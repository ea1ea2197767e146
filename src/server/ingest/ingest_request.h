// Events over HTTP, whatever the protocol: requests as the values of ingest/, and its refusals as
// errors of the API.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string_view>
#include <variant>

#include "ingest/core/body.h"
#include "ingest/core/ingester.h"
#include "ingest/core/line_budget.h"
#include "ingest/core/origin.h"
#include "ingest/core/refusal.h"
#include "server/http/errors.h"
#include "server/http/exchange.h"
#include "server/http/message.h"

namespace lynxdb::server {

// The body without its Content-Encoding, of at most `bytes_max`, or why not. `own_encoding`
// is left on it.
std::variant<ingest::Body, ApiError> unpacked(Exchange& exchange, std::size_t bytes_max,
                                              ingest::IngestCounters& counters,
                                              std::string_view own_encoding = {});

// The `charset` of its Content-Type; "" = none.
std::string_view charset_of(const Request& request);
// unpacked() for text and JSON, and then in UTF-8 if the request names another charset.
std::variant<ingest::Body, ApiError> unpacked_text(Exchange& exchange, std::size_t bytes_max,
                                                   ingest::IngestCounters& counters,
                                                   std::string_view own_encoding = {});

// Ingester::submit() for a whole request, which may wait for others to be written with it.
std::optional<ingest::Refusal> submit_request(ingest::Ingester& ingester, const Request& request,
                                              std::function<void()> task);

// Labels and batch id, from headers and parameters.
ingest::Origin origin_of(const Request& request);
// For Origin::wire_crc: of everything that a protocol's decoder could read, which is the body, the
// query and all headers but those that change between attempts. 0 without a batch id.
std::uint32_t wire_crc(const Request& request, const ingest::Origin& origin, std::string_view body);
// Release 0.11 ignored the charset, so it took another checksum of a body that unpacked_text() has
// changed. Such a batch gets another id, or its retry would be refused as other content.
void separate_if_recoded(const ingest::Body& body, ingest::Origin& origin);
// X-Format or `format`; "" = none.
std::string_view format_of(const Request& request);

ApiError api_error(const ingest::Refusal& refusal);

// Charges decoded events to the request, which must outlive the result.
ingest::ReserveMemory memory_of(Exchange& exchange);

}  // namespace lynxdb::server
