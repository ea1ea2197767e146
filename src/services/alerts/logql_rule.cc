#include "services/alerts/logql_rule.h"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>
#include <variant>

#include "platform/base/text.h"
#include "query/engine/engine.h"
#include "query/engine/parse_query.h"
#include "query/logql/labels/labels.h"
#include "query/logql/syntax/parser.h"
#include "query/logql/syntax/printer.h"

namespace lynxdb::alerts {
namespace {

constexpr std::int64_t kLookbackMaxNs = kHourNs * 24 * 366;

Error invalid_logql(const Error& error) {
  return {
      ErrorCode::kInvalidArgument, "invalid query: " + error.message,
      error.suggestion.empty() ? "try it with `lynxdb explain --dialect logql`" : error.suggestion};
}

Result<> find_logql_inputs(LogqlRule& rule) {
  std::vector<logql::RangeAggregation> ranges;
  with_ranges(*rule.expr, [&](const logql::RangeAggregation& range) { ranges.push_back(range); });
  std::set<std::string> seen;
  for (const logql::RangeAggregation& range : ranges) {
    if (range.offset_ns < 0)
      return Error{ErrorCode::kInvalidArgument, "a rule cannot use a negative offset",
                   "set the group's `query_offset` to evaluate it later"};
    if (range.range_ns > kLookbackMaxNs - range.offset_ns)
      return Error{ErrorCode::kInvalidArgument, "a rule cannot look back more than 366d",
                   "shorten its range or offset"};
    rule.newest_ns = seen.empty() ? range.offset_ns : std::min(rule.newest_ns, range.offset_ns);
    rule.oldest_ns = std::max(rule.oldest_ns, range.offset_ns + range.range_ns);
    if (seen.insert(logql::to_text(range.logs)).second) rule.inputs.push_back(range.logs);
  }
  return {};
}

// Finds the mistakes that only compiling the stages shows, such as one in a template.
Result<> check_logql_plan(const LogqlRule& rule) {
  const query::LogqlSeriesQuery series =
      TRY(query::logql_series_query(*rule.expr, {kLookbackMaxNs, kLookbackMaxNs}, rule.scope({})));
  auto parsed = query::parse_query(series.text);
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed))
    return Error{ErrorCode::kInvalidArgument, errors->front().message};
  query::QueryOptions options;
  options.from_ns = series.from_ns;
  options.to_ns = series.to_ns;
  options.now_ns = kLookbackMaxNs;
  return query::check(std::make_shared<const spl2::Query>(std::get<spl2::Query>(std::move(parsed))),
                      options);
}

void accept_any_index(logql::RangeAggregation& range) {
  for (logql::Matcher& matcher : range.logs.selector) {
    if (matcher.name != "index") continue;
    if (matcher.op == logql::MatchOp::kEqual)
      range.logs.stages.insert(range.logs.stages.begin(),
                               {logql::LabelFormatStage{{{matcher.name, matcher.value}}}});
    matcher = {matcher.name, logql::MatchOp::kNotEqual, ""};
  }
}

}  // namespace

// Nesting is bounded by the parser.
logql::ExprPtr with_ranges(logql::Expr expr,
                           const std::function<void(logql::RangeAggregation&)>& visit) {
  if (auto* range = std::get_if<logql::RangeAggregation>(&expr.node)) {
    visit(*range);
  } else if (auto* vector = std::get_if<logql::VectorAggregation>(&expr.node)) {
    vector->argument = with_ranges(*vector->argument, visit);
  } else if (auto* replace = std::get_if<logql::LabelReplace>(&expr.node)) {
    replace->argument = with_ranges(*replace->argument, visit);
  } else if (auto* binary = std::get_if<logql::BinaryOperation>(&expr.node)) {
    binary->left = with_ranges(*binary->left, visit);
    binary->right = with_ranges(*binary->right, visit);
  }
  return std::make_shared<const logql::Expr>(std::move(expr));
}

query::LogqlScope LogqlRule::scope(const spl2::ParseOptions& parsing) const {
  query::LogqlScope made{.options = parsing.logql};
  if (tenant) made.tenants = std::vector{*tenant};
  if (tenant == kOnlyLokiTenant) made.tenants = {*tenant, ""};
  return made;
}

Result<RuleQuery> analyze_logql(std::string_view text, std::optional<std::string> tenant) {
  Result<logql::ExprPtr> parsed = logql::parse(text);
  if (!parsed) return invalid_logql(parsed.error());
  LogqlRule rule{.expr = *std::move(parsed), .tenant = std::move(tenant)};
  if (std::holds_alternative<logql::LogQuery>(rule.expr->node))
    return Error{ErrorCode::kInvalidArgument, "a LogQL rule needs a metric query",
                 "count the lines, as in count_over_time({...} [5m]) > 0"};
  TRY(find_logql_inputs(rule));
  if (const Result<> planned = check_logql_plan(rule); !planned)
    return invalid_logql(planned.error());
  return RuleQuery{.text = std::string(base::trim(text)),
                   .is_self_contained = true,
                   .logql = std::make_shared<const LogqlRule>(std::move(rule))};
}

Result<RuleQuery> query_for_files(const RuleQuery& query) {
  if (query.logql == nullptr) return query;
  return analyze_logql(logql::to_text(*with_ranges(*query.logql->expr, accept_any_index)),
                       std::nullopt);
}

void fit_window_to_ranges(Rule& rule) {
  const LogqlRule& ranges = *rule.query.logql;
  rule.window_ns = ranges.inputs.empty() ? rule.interval_ns : ranges.oldest_ns - ranges.newest_ns;
  rule.window_shift_ns = 1 - ranges.newest_ns;
}

Result<Labels> series_keys(std::string_view encoded) {
  const std::optional<logql::Labels> labels = logql::decode_labels(encoded);
  if (!labels) return Error{ErrorCode::kCorruption, "the labels of a series are damaged"};
  Labels keys;
  for (const logql::Label& label : *labels) {
    if (label.value.empty()) continue;
    std::string name(label.name);
    // These mark alerts that quote no event, and a log line must not pass for one of them.
    if (name == "_overflow" || name == "_broken" || name == "_fingerprint")
      while (logql::find_label(*labels, name) != nullptr) name.insert(0, "exported_");
    keys[name] = key_text(label.value);
  }
  return keys;
}

}  // namespace lynxdb::alerts
