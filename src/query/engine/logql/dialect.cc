#include "query/engine/logql/dialect.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "query/logql/series/slices.h"
#include "query/logql/syntax/parser.h"
#include "query/spl2/expansion/expansion.h"

namespace lynxdb::query {
namespace {

constexpr std::int64_t kStepWithoutRangeNs = 60'000'000'000;

spl2::Span span_of_all(std::string_view text) {
  return {0, static_cast<std::uint32_t>(text.size())};
}

Result<spl2::Query> translated_query(std::string_view text, spl2::ParseOptions options) {
  if (text.size() > options.query_bytes_max)
    return Error{ErrorCode::kParse,
                 fmt::format("the query is longer than {} bytes", options.query_bytes_max), "",
                 spl2::Span()};
  const logql::ExprPtr expr = TRY(logql::parse(text));
  const auto expansion = std::make_shared<spl2::Expansion>();
  expansion->text = TRY(logql_dialect_text(*expr, options));
  expansion->calls = {{"LogQL", span_of_all(text), span_of_all(expansion->text)}};
  expansion->dialects = {{0, spl2::Dialect::kLynx}};

  options.dialect = spl2::Dialect::kLynx;
  options.variables.clear();
  options.definitions = nullptr;
  options.saved_search = nullptr;
  auto parsed = spl2::parse(expansion->text, options);
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return Error{ErrorCode::kParse, errors->front().message};
  spl2::Query query = std::get<spl2::Query>(std::move(parsed));
  // They are about text that the user has not written.
  query.hints.clear();
  query.hints_if_empty = {
      "a selector matches only stream labels, not fields in the line; in a file, {source=~\".+\"} "
      "selects every line"};
  if (const auto* logs = std::get_if<logql::LogQuery>(&expr->node);
      logs != nullptr && !logs->stages.empty())
    query.hints_if_empty.front().insert(
        0, "run the selector alone to see whether a later stage drops the lines; ");
  query.expansion = expansion;
  query.lookback_ns = logql_lookback(logql::plan_scans(*expr));
  return query;
}

}  // namespace

std::variant<spl2::Query, std::vector<spl2::ParseError>> parse_logql(std::string_view text,
                                                                     spl2::ParseOptions options) {
  Result<spl2::Query> query = translated_query(text, std::move(options));
  if (query) return *std::move(query);
  const Error& error = query.error();
  return std::vector<spl2::ParseError>{
      {error.span.value_or(span_of_all(text)), error.message, error.suggestion}};
}

std::int64_t logql_lookback(std::span<const logql::RangeScan> scans) {
  logql::WideNs ns = 0;
  for (const logql::RangeScan& scan : scans)
    ns = std::max(ns, logql::WideNs{scan.aggregation->range_ns} + scan.aggregation->offset_ns);
  return logql::saturated(ns);
}

std::int64_t smallest_logql_range(std::span<const logql::RangeScan> scans) {
  std::int64_t ns = scans.empty() ? kStepWithoutRangeNs : INT64_MAX;
  for (const logql::RangeScan& scan : scans) ns = std::min(ns, scan.aggregation->range_ns);
  return ns;
}

}  // namespace lynxdb::query
