#include "server/live/tail_request.h"

#include <string>
#include <vector>

#include "data/event/json_writer.h"
#include "data/event/time/time_zone.h"
#include "platform/base/text.h"
#include "query/engine/logql/written_text.h"
#include "query/engine/parse_query.h"
#include "server/query/internal_query.h"
#include "server/query/query_request.h"

namespace lynxdb::server {
namespace {

Result<> read_tail_parameters(const Request& request, tails::TailQuery& tail,
                              std::uint64_t& count) {
  constexpr std::uint64_t kCountMax = 10'000;
  tail.text = request.query.get("q");
  tail.from = request.query.get("from").empty() ? "-1h" : request.query.get("from");
  tail.zone = request.query.get("tz");
  if (!tail.zone.empty()) TRY(event::TimeZone::named(tail.zone));
  count = TRY(count_parameter(request, "count", 100, kCountMax, 0));
  tail.value_bytes_max = TRY(count_parameter(request, "max_value_bytes", 0, UINT32_MAX, 0));
  tail.has_batches = TRY(flag_parameter(request, "batch"));
  // A browser sends the header when it comes back, to the address that it began with.
  const std::string_view id =
      request.headers.find("Last-Event-ID").value_or(request.query.get("last_event_id"));
  if (!id.empty()) tail.resume = TRY(tails::read_tail_cursor(id));
  return {};
}

ApiError unsupported_error(const std::vector<std::string>& names) {
  ApiError error{
      .status = 422,
      .code = "UNSUPPORTED_COMMAND",
      .message = "a live tail cannot run " + names.front(),
      .suggestion = "it supports commands that work row by row; lynxdb watch repeats any query",
      .more = "\"details\":"};
  event::JsonWriter out(error.more);
  out.begin_object().name("unsupported").strings(names).end_object();
  return error;
}

}  // namespace

std::variant<tails::TailQuery, ApiError> read_tail_query(const Request& request,
                                                         const queries::QueryService& service) {
  tails::TailQuery tail;
  std::uint64_t count = 0;
  if (const Result<> read = read_tail_parameters(request, tail, count); !read)
    return api_error(read.error());
  const Result<spl2::Dialect> dialect = read_dialect(request.query.get("dialect"));
  if (!dialect) return api_error(dialect.error());
  spl2::ParseOptions options = service.parse_options(tail.zone, request.caller.get());
  if (base::trim(tail.text).empty())
    tail.text = "*";
  else
    options.dialect = *dialect;
  if (const auto logs = query::refuse_logql_metric_query(tail.text, options.dialect, "a live tail");
      !logs)
    return ApiError{422, "UNSUPPORTED_COMMAND", logs.error().message, logs.error().suggestion};
  const auto parsed = query::parse_query(tail.text, options);
  const auto* query = std::get_if<spl2::Query>(&parsed);
  if (query == nullptr)
    return parse_failure(tail.text, std::get<std::vector<spl2::ParseError>>(parsed));
  const std::vector<std::string> unsupported = plan_tail(*query, count, tail);
  if (!unsupported.empty()) return unsupported_error(unsupported);
  return tail;
}

}  // namespace lynxdb::server
