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
constexpr std::size_t kConversionsMax = 16;  // Each costs the rule a query.

Error invalid_logql(const Error& error) {
  return {
      ErrorCode::kInvalidArgument, "invalid query: " + error.message,
      error.suggestion.empty() ? "try it with `lynxdb explain --dialect logql`" : error.suggestion};
}

void collect_ranges(const logql::Expr& expr, std::vector<const logql::RangeAggregation*>& ranges) {
  if (const auto* range = std::get_if<logql::RangeAggregation>(&expr.node)) {
    ranges.push_back(range);
  } else if (const auto* vector = std::get_if<logql::VectorAggregation>(&expr.node)) {
    collect_ranges(*vector->argument, ranges);
  } else if (const auto* replace = std::get_if<logql::LabelReplace>(&expr.node)) {
    collect_ranges(*replace->argument, ranges);
  } else if (const auto* binary = std::get_if<logql::BinaryOperation>(&expr.node)) {
    collect_ranges(*binary->left, ranges);
    collect_ranges(*binary->right, ranges);
  }
}

Result<> find_logql_inputs(LogqlRule& rule) {
  std::vector<const logql::RangeAggregation*> ranges;
  collect_ranges(*rule.expr, ranges);
  std::set<std::string> seen;
  for (const logql::RangeAggregation* range : ranges) {
    if (range->offset_ns < 0)
      return Error{ErrorCode::kInvalidArgument, "a rule cannot use a negative offset",
                   "set the group's `query_offset` to evaluate it later"};
    if (range->range_ns > kLookbackMaxNs - range->offset_ns)
      return Error{ErrorCode::kInvalidArgument, "a rule cannot look back more than 366d",
                   "shorten its range or offset"};
    rule.newest_ns = seen.empty() ? range->offset_ns : std::min(rule.newest_ns, range->offset_ns);
    rule.oldest_ns = std::max(rule.oldest_ns, range->offset_ns + range->range_ns);
    if (seen.insert(logql::to_text(range->logs)).second) rule.inputs.push_back(range->logs);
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

using FilterKind = logql::LabelFilter::Kind;

logql::LabelFilter any_value_filter(const std::string& label, FilterKind kind) {
  const auto compared = [&](logql::CompareOp op) {
    return logql::LabelFilter{.kind = kind, .matcher = {label}, .op = op, .number = 1};
  };
  return {.kind = FilterKind::kOr,
          .parts = {compared(logql::CompareOp::kEq), compared(logql::CompareOp::kNe)}};
}

FilterKind filter_kind_of(logql::Unwrap::Conversion conversion) {
  if (conversion == logql::Unwrap::Conversion::kNumber) return FilterKind::kNumber;
  return conversion == logql::Unwrap::Conversion::kBytes ? FilterKind::kBytes
                                                         : FilterKind::kDuration;
}

// Nesting is bounded by the parser.
void collect_typed_labels(const logql::LabelFilter& filter,
                          std::set<std::pair<std::string, FilterKind>>& labels) {
  for (const logql::LabelFilter& part : filter.parts) collect_typed_labels(part, labels);
  if (filter.kind == FilterKind::kNumber || filter.kind == FilterKind::kDuration ||
      filter.kind == FilterKind::kBytes)
    labels.emplace(filter.matcher.name, filter.kind);
}

}  // namespace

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

std::vector<logql::LogQuery> sampled_pipelines(const LogqlRule& rule) {
  std::vector<const logql::RangeAggregation*> ranges;
  collect_ranges(*rule.expr, ranges);
  std::vector<logql::LogQuery> pipelines;
  std::set<std::string> seen;
  for (const logql::RangeAggregation* range : ranges) {
    logql::LogQuery logs = range->logs;
    if (const auto& unwrap = range->unwrap) {
      logs.stages.push_back(
          {logql::LabelFilter{.matcher = {unwrap->label, logql::MatchOp::kNotEqual}}});
      logs.stages.push_back({any_value_filter(unwrap->label, filter_kind_of(unwrap->conversion))});
      for (const logql::LabelFilter& filter : unwrap->filters) logs.stages.push_back({filter});
    }
    if (seen.insert(logql::to_text(logs)).second) pipelines.push_back(std::move(logs));
  }
  return pipelines;
}

std::vector<logql::LogQuery> conversions_in(const logql::LogQuery& logs) {
  std::vector<logql::LogQuery> conversions;
  logql::LogQuery before{.selector = logs.selector};
  for (const logql::Stage& stage : logs.stages) {
    std::set<std::pair<std::string, FilterKind>> labels;
    if (const auto* filter = std::get_if<logql::LabelFilter>(&stage.node))
      collect_typed_labels(*filter, labels);
    for (const auto& [label, kind] : labels)
      if (conversions.size() < kConversionsMax)
        conversions.emplace_back(before).stages.push_back({any_value_filter(label, kind)});
    before.stages.push_back(stage);
  }
  return conversions;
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
