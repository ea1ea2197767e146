// Flow commands that stand for one kind of stats: latency, percentiles, errors, rate, proportion
// and impact.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/aggregate_parser.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/flow/flow_clauses.h"
#include "query/spl2/flow/flow_parsers.h"
#include "query/spl2/functions.h"
#include "query/spl2/search/search_pattern.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/duration.h"
#include "query/spl2/syntax/field_list_parser.h"

namespace lynxdb::spl2 {
namespace {

std::vector<Aggregate> percentiles_of(const FlowClauses& out, const std::string& name,
                                      std::initializer_list<int> percents) {
  std::vector<Aggregate> aggregates;
  for (const int percent : percents)
    aggregates.push_back(out.percentile(name, percent, fmt::format("p{}", percent)));
  return aggregates;
}

// One word of latency's `compute p50, p99.9, avg`.
bool read_latency_statistic(Context& context, const FlowClauses& out, const std::string& name,
                            Aggregate& aggregate) {
  Cursor& cursor = context.cursor;
  const std::size_t start = (cursor.skip_space(), cursor.position());
  std::size_t end = start + cursor.word_at(start).size();
  if (cursor.at(end) == '.') end += 1 + cursor.word_at(end + 1).size();
  const std::string word = to_lower(cursor.text().substr(start, end - start));
  const std::optional<AggregateName> known = find_aggregate(word);
  if (!known || known->arguments_max != 1 || cursor.at(end) == '(')
    return context.fail_here("expected the name of a statistic", "compute p50, p99, avg, max");
  cursor.seek(end);
  aggregate = out.aggregate(known->canonical, word == "count" ? nullptr : out.field(name), word);
  aggregate.percentile = known->percentile.value_or(0);
  aggregate.is_exact = known->is_exact && context.rules().has_exact_percentiles();
  aggregate.span = cursor.span_from(start);
  return parse_alias(context, aggregate.output);
}

}  // namespace

bool parse_latency_command(Context& context, std::string_view word,
                           std::vector<Command>& commands) {
  constexpr std::string_view kUsage = "latency duration_ms every 5m";
  FlowClauses out(context, word, commands);
  std::string name;
  FlowGrouping grouping;
  if (!out.read_name(name, kUsage) || !out.read_span("every", grouping)) return false;
  if (!grouping.span) return out.expect("every", kUsage);
  if (!out.read_by(grouping.by)) return false;
  std::vector<Aggregate>& aggregates = grouping.aggregates;
  if (out.accept("compute")) {
    do {
      if (!read_latency_statistic(context, out, name, aggregates.emplace_back()) ||
          !context.allows_names(aggregates.size()))
        return false;
    } while (context.cursor.accept(','));
  } else {
    aggregates = percentiles_of(out, name, {50, 95, 99});
  }
  if (std::ranges::count(aggregates, "count", &Aggregate::function) == 0)
    aggregates.push_back(out.aggregate("count", nullptr, "count"));
  return out.add_grouping(std::move(grouping));
}

bool parse_percentiles_command(Context& context, std::string_view word,
                               std::vector<Command>& commands) {
  FlowClauses out(context, word, commands);
  std::string name;
  FlowGrouping grouping;
  if (!out.read_name(name, "percentiles duration_ms by host") || !out.read_by(grouping.by))
    return false;
  grouping.aggregates = percentiles_of(out, name, {50, 75, 90, 95, 99});
  return out.add_grouping(std::move(grouping));
}

bool parse_errors_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  FlowClauses out(context, word, commands);
  FlowGrouping grouping;
  if (!out.read_by(grouping.by) || !out.read_compute(grouping)) return false;
  if (grouping.aggregates.empty()) grouping.aggregates = {out.aggregate("count", nullptr, "count")};
  SearchExpr search{.kind = SearchKind::kIn, .field = "_level", .span = out.span()};
  search.values = {bare_pattern("error"), bare_pattern("fatal")};
  out.add("search", SearchCommand{std::make_shared<const SearchExpr>(std::move(search))});
  return out.add_grouping(std::move(grouping));
}

bool parse_rate_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  FlowClauses out(context, word, commands);
  FlowGrouping grouping{.span = parse_time_span("1m"),
                        .aggregates = {out.aggregate("count", nullptr, "rate")}};
  return out.read_span("per", grouping) && out.read_by(grouping.by) &&
         out.add_grouping(std::move(grouping));
}

bool parse_proportion_command(Context& context, std::string_view word,
                              std::vector<Command>& commands) {
  FlowClauses out(context, word, commands);
  const ExprPtr condition = parse_expression(context);
  std::string name;
  FlowGrouping grouping;
  if (!condition || !out.expect("as", "proportion status >= 500 as failed") ||
      !read_field(context, name) || !out.read_span("every", grouping) || !out.read_by(grouping.by))
    return false;
  grouping.aggregates = {out.aggregate("count", condition, name + "_num"),
                         out.aggregate("count", nullptr, name + "_den")};
  grouping.aggregates.front().counts_condition = true;
  if (!out.add_grouping(std::move(grouping))) return false;
  out.eval(name, out.binary(out.field(name + "_num"), Op::kDiv, out.field(name + "_den")));
  return true;
}

bool parse_impact_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  FlowClauses out(context, word, commands);
  FlowGrouping grouping{.aggregates = {out.aggregate("count", nullptr, "count")}};
  Aggregate& measure = grouping.aggregates.front();
  if (!context.at_command_end() && !context.cursor.next_is("by") &&
      !parse_one_aggregate(context, measure))
    return false;
  if (measure.output == "count" || measure.output.ends_with(')')) measure.output = "n";
  const std::string name = measure.output;
  const std::string total = "total_" + name;
  if (!out.read_by(grouping.by)) return false;
  if (grouping.by.empty()) return out.expect("by", "impact sum(bytes) by host");
  if (!out.add_grouping(std::move(grouping))) return false;
  out.add("eventstats", EventstatsCommand{{out.aggregate("sum", out.field(name), total)}, {}});
  out.eval("percent", out.binary(out.binary(out.field(name), Op::kDiv, out.field(total)), Op::kMul,
                                 out.value(100)));
  out.sort_by("percent", true);
  return true;
}

}  // namespace lynxdb::spl2
