// What a client asks of /query, /query/stream and /query/explain, from a JSON body or parameters.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/json_object.h"
#include "platform/base/result.h"
#include "server/http/message.h"
#include "server/query/http_queries.h"
#include "services/queries/query_result.h"

namespace lynxdb::server {

struct QueryRequest {
  std::string text;
  std::string from;  // Time expressions; empty = no bound.
  std::string to;
  std::string zone;  // Time zone of the query; empty = UTC.
  std::optional<std::uint64_t> limit;
  std::uint64_t offset = 0;
  std::uint64_t value_bytes_max = 0;  // 0 = values stay whole.
  std::optional<std::chrono::nanoseconds> wait;
  queries::ResultFormat format = queries::ResultFormat::kJson;
  bool has_format = false;
  bool escapes_formulas = false;  // Of CSV and TSV.
  bool exact = false;             // Of a stream: the lines of an exact export.
  std::optional<bool> partial_results;
  bool uses_cache = true;
  bool keeps_range = false;       // `earliest=` and `latest=` narrow it in Splunk's dialect too.
  bool has_local_times = false;   // Of a stream: timestamps are written in `zone`.
  bool wants_only_lines = false;  // Of a stream: a row with `_raw` needs no other field.
  spl2::Variables variables;
  std::optional<spl2::Dialect> dialect;
  std::string saved_search_id;  // Where the text comes from, if the client did not send it.
};

// kSaved: the text is that of a saved search, and the body may be empty.
enum class QueryRoute : std::uint8_t { kQuery, kStream, kSaved };

// What a query string may hold (Route::parameters); `more`: one of the route's own.
std::vector<std::string_view> query_parameters(std::string_view more = "");

// Errors: kParse (the body is no JSON object: INVALID_JSON), kInvalidArgument (VALIDATION_ERROR).
Result<QueryRequest> read_query_request(const Request& request, QueryRoute route);

// The value of `dialect`. Errors: kInvalidArgument.
Result<spl2::Dialect> read_dialect(std::string_view name);

// Applies the request's zone, variables and dialect.
spl2::ParseOptions with_request(spl2::ParseOptions options, const QueryRequest& request);
// The time range in which to run `query`. Errors: kInvalidArgument.
Result<queries::TimeBounds> bounds_of(const queries::QueryContext& context,
                                      const QueryRequest& request, const spl2::Query& query);
// Applies its choices about partial results and the cache.
void prepare_context(queries::QueryContext& context, const QueryRequest& request);

std::string_view content_type_of(queries::ResultFormat format);

// Sets one member of a body, as POST /query does. Errors: kInvalidArgument.
Result<> set_query_member(event::JsonMember member, QueryRequest& request);

}  // namespace lynxdb::server
