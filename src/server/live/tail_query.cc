#include "server/live/tail_query.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "data/event/json_writer.h"
#include "data/event/time/time_zone.h"
#include "query/engine/parse_query.h"
#include "query/engine/plan/rewrite.h"
#include "query/spl2/traits.h"
#include "server/query/internal_query.h"
#include "server/query/query_request.h"

namespace lynxdb::server {
namespace {

bool multiplies_rows(const spl2::Command& command) {
  return spl2::traits_of(command).multiplies_rows();
}

Result<> read_tail_parameters(const Request& request, TailQuery& tail, std::uint64_t& count) {
  constexpr std::uint64_t kCountMax = 10'000;
  tail.text = request.query.get("q");
  if (tail.text.find_first_not_of(" \t\r\n") == std::string::npos) tail.text = "*";
  tail.from = request.query.get("from").empty() ? "-1h" : request.query.get("from");
  tail.zone = request.query.get("tz");
  if (!tail.zone.empty()) TRY(event::TimeZone::named(tail.zone));
  count = TRY(count_parameter(request, "count", 100, kCountMax, 0));
  tail.value_bytes_max = TRY(count_parameter(request, "max_value_bytes", 0, UINT32_MAX, 0));
  const std::string_view batch = request.query.get("batch");
  tail.has_batches = batch == "true" || batch == "1";
  if (!tail.has_batches && !batch.empty() && batch != "false" && batch != "0")
    return Error{ErrorCode::kInvalidArgument, "batch must be true or false"};
  // A browser sends the header when it comes back, to the address that it began with.
  const std::string_view id =
      request.headers.find("Last-Event-ID").value_or(request.query.get("last_event_id"));
  if (!id.empty()) tail.resume = TRY(read_tail_cursor(id));
  return {};
}

// Takes `head` out of the commands, and gives the names of those that cannot work on a stream.
std::vector<std::string> take_heads(std::vector<spl2::Command>& commands, std::uint64_t& rows_max) {
  std::vector<std::string> unsupported;
  std::erase_if(commands, [&](const spl2::Command& command) {
    const auto* head = std::get_if<spl2::HeadCommand>(&command.node);
    const spl2::Traits traits = spl2::traits_of(command);
    if (head != nullptr)
      rows_max = std::min(rows_max, head->count);
    else if (!traits.is_row_wise() || traits.writes())
      unsupported.push_back(command.name);
    else if (!command.inner.empty())
      unsupported.emplace_back("a subsearch");
    else if (rows_max != UINT64_MAX && !traits.keeps_row_count())
      unsupported.push_back(command.name + " after head");
    return head != nullptr;
  });
  return unsupported;
}

ApiError unsupported_error(const std::vector<std::string>& names) {
  ApiError error{
      .status = 422,
      .code = "UNSUPPORTED_COMMAND",
      .message = "a live tail cannot run " + names.front(),
      .suggestion = "it supports commands that work row by row; lynxdb watch repeats any query",
      .more = "\"details\":"};
  event::JsonWriter out(error.more);
  out.begin_object().name("unsupported").begin_array();
  for (const std::string& name : names) out.string(name);
  out.end_array().end_object();
  return error;
}

TailQuery::Tree with_commands(spl2::Query query, spl2::Pipeline pipeline, std::ptrdiff_t place,
                              const std::string& text) {
  const spl2::Query more = std::get<spl2::Query>(spl2::parse(text));
  pipeline.commands.insert(pipeline.commands.begin() + place, more.main->commands.begin(),
                           more.main->commands.end());
  query.main = std::make_shared<const spl2::Pipeline>(std::move(pipeline));
  return std::make_shared<const spl2::Query>(std::move(query));
}

}  // namespace

std::variant<TailQuery, ApiError> read_tail_query(const Request& request,
                                                  const QueryService& service) {
  TailQuery tail;
  std::uint64_t count = 0;
  if (const Result<> read = read_tail_parameters(request, tail, count); !read)
    return api_error(read.error());
  const Result<spl2::Dialect> dialect = read_dialect(request.query.get("dialect"));
  if (!dialect) return api_error(dialect.error());
  spl2::ParseOptions options = service.parse_options(tail.zone, request.caller.get());
  options.dialect = *dialect;
  const auto parsed = query::parse_query(tail.text, options);
  const auto* query = std::get_if<spl2::Query>(&parsed);
  if (query == nullptr)
    return parse_failure(tail.text, std::get<std::vector<spl2::ParseError>>(parsed));
  spl2::Pipeline pipeline = *query->main;
  std::vector<std::string> unsupported = take_heads(pipeline.commands, tail.rows_max);
  for (const spl2::Cte& cte : query->ctes) unsupported.push_back("$" + cte.name);
  if (!unsupported.empty()) return unsupported_error(unsupported);
  // The rows that unroll makes of one event keep their order.
  const std::ptrdiff_t place =
      std::ranges::find_if(pipeline.commands, multiplies_rows) - pipeline.commands.begin();
  const std::ptrdiff_t behind_filters =
      std::find_if(pipeline.commands.rbegin(), pipeline.commands.rend(), query::is_filter).base() -
      pipeline.commands.begin();
  tail.catch_up = with_commands(*query, pipeline, std::max(place, behind_filters),
                                "| head " + std::to_string(count) + " | reverse");
  tail.live = with_commands(*query, pipeline, place, "| reverse");
  tail.count = with_commands(*query, pipeline, std::ssize(pipeline.commands), "| stats count");
  return tail;
}

}  // namespace lynxdb::server
