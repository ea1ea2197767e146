#include "server/loki/loki_query.h"

#include <fmt/format.h>

#include <optional>
#include <utility>
#include <variant>

#include "platform/base/text.h"
#include "query/logql/syntax/parser.h"

namespace lynxdb::server {
namespace {

Error missing_loki_query() {
  return {ErrorCode::kInvalidArgument, "the parameter query is missing",
          R"(send a query such as {app="shop"})"};
}

Result<> check_query_length(std::string_view text, const queries::QueryLimits& limits) {
  if (text.size() <= limits.text_bytes_max) return {};
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("the query is longer than {} bytes", limits.text_bytes_max),
               "shorten it, or raise query.max_query_length"};
}

std::int64_t loki_count(const event::EventBatch& batch, std::string_view name, std::size_t row) {
  const event::ValueView value = batch.cell(name, row);
  return value.type() == event::Type::kFloat ? static_cast<std::int64_t>(value.as_float())
                                             : value.as_int();
}

}  // namespace

Result<> check_loki_size(std::size_t bytes, std::size_t items) {
  if (bytes > kLokiResponseBytesMax) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("the response would exceed {} MiB", kLokiResponseBytesMax >> 20U),
                 "ask for fewer lines, series or steps"};
  }
  if (items <= kLokiListItemsMax) return {};
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("more than {} labels, values or series match", kLokiListItemsMax),
               "narrow the selector or the time range"};
}

Result<logql::ExprPtr> LokiQuery::expression() const {
  const std::string_view text = parameters.get("query");
  if (text.empty()) return missing_loki_query();
  TRY(check_query_length(text, context.limits()));
  return logql::parse(text);
}

Result<logql::LogQuery> LokiQuery::log_query() const {
  const logql::ExprPtr expr = TRY(expression());
  if (const auto* logs = std::get_if<logql::LogQuery>(&expr->node)) return *logs;
  return Error{ErrorCode::kInvalidArgument, "this endpoint needs a log query, not a metric query"};
}

Result<std::vector<logql::Matcher>> LokiQuery::selector(std::string_view text) const {
  if (base::trim(text).empty()) return std::vector<logql::Matcher>();
  TRY(check_query_length(text, context.limits()));
  return logql::parse_selector(text, true);
}

Result<std::vector<logql::Matcher>> LokiQuery::required_selector() const {
  if (parameters.get("query").empty()) return missing_loki_query();
  return selector(parameters.get("query"));
}

Result<> LokiQuery::run(const std::string& text, const LokiRange& range,
                        const TakeRow& take) const {
  const auto running = TRY(context.start_text(text, {range.start_ns, range.end_ns}));
  for (bool wants_more = true; wants_more;) {
    const std::optional<event::EventBatch> batch = TRY(running->next());
    if (!batch) break;
    for (std::size_t row = 0; wants_more && row < batch->rows(); ++row)
      wants_more = TRY(take(*batch, row));
  }
  context.finished(*running);
  return {};
}

Result<> LokiQuery::for_streams(const std::vector<logql::Matcher>& selector,
                                const query::StreamGrouping& grouping,
                                const std::function<Result<>(const LokiStream&)>& take) const {
  const LokiRange asked = TRY(range());
  const std::string text = TRY(query::logql_streams_text(selector, grouping, scope));
  return run(text, asked, [&](const event::EventBatch& batch, std::size_t row) -> Result<bool> {
    LokiEntry entry = TRY(loki_entry(batch, row));
    TRY(take({std::move(entry.labels), entry.time_ns, loki_count(batch, "entries", row),
              loki_count(batch, "bytes", row)}));
    return true;
  });
}

std::string LokiQuery::result_json(std::string_view type, std::string_view result, bool categorizes,
                                   std::string_view warning) const {
  std::string json;
  json.reserve(result.size() + 256);
  event::JsonWriter out(json);
  out.begin_object().member("status", "success");
  if (!warning.empty()) out.name("warnings").begin_array().string(warning).end_array();
  out.name("data").begin_object();
  out.member("resultType", type);
  if (categorizes) write_encoding_flags(out);
  out.name("result").raw(result);
  out.name("stats").begin_object().name("summary").begin_object();
  out.member("totalLinesProcessed", context.scanned());
  out.member("execTime", static_cast<double>(context.took_ms()) / 1000);
  out.end_object().end_object().end_object().end_object();
  return json;
}

void write_loki_point(std::int64_t time_ns, std::string_view value, event::JsonWriter& out) {
  const std::int64_t time_ms = time_ns / 1'000'000;
  out.begin_array();
  if (time_ms % 1000 == 0)
    out.number(time_ms / 1000);
  else
    out.raw(fmt::format("{}.{:03}", time_ms / 1000, time_ms % 1000));
  out.string(value).end_array();
}

}  // namespace lynxdb::server
