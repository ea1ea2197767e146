#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "spl2/aggregate_parser.h"
#include "spl2/ascii_case.h"
#include "spl2/command_parsers.h"
#include "spl2/expression_parser.h"
#include "spl2/field_list_parser.h"
#include "spl2/option_parser.h"
#include "spl2/rewriter.h"
#include "spl2/search_parser.h"
#include "spl2/search_pattern.h"

namespace lynxdb::spl2 {
namespace {

// stats and eventstats have no options: the error names the command.
bool parse_plain_clause(Context& context, std::string_view word, AggregateClause& clause) {
  return parse_aggregate_clause(context, word, clause,
                                [&] { return read_option_name(context, word, {}).has_value(); });
}

bool read_bucket_option(Context& context, const std::string& name, TimechartCommand& command) {
  constexpr std::int64_t kMonthNs = 30 * 86'400'000'000'000;
  constexpr std::uint64_t kBinsMax = 50'000;
  context.needs = std::max(context.needs, base::FeatureLevel::kShipperEvents);
  if (name == "fixedrange") return read_bool(context, command.fills_range);
  if (name == "partial") return read_bool(context, command.keeps_partial);
  if (name == "bins") {
    command.bins = std::min(read_count(context, 1, "bins").value_or(0), kBinsMax);
    return command.bins != 0;
  }
  const std::optional<TimeSpan> span = read_time_span(context);
  if (span) command.span_min_ns = span->months > 0 ? kMonthNs : span->ns;
  return span.has_value();
}

bool read_timechart_option(Context& context, TimechartCommand& command) {
  const std::optional<std::string> name =
      read_option_name(context, "timechart",
                       {"span", "limit", "useother", "usenull", "cont", "format", "tz", "bins",
                        "minspan", "fixedrange", "partial"});
  if (!name) return false;
  if (*name == "bins" || *name == "minspan" || *name == "fixedrange" || *name == "partial")
    return read_bucket_option(context, *name, command);
  if (*name == "useother") return read_bool(context, command.use_other);
  if (*name == "usenull") return read_bool(context, command.use_null);
  if (*name == "cont") return read_bool(context, command.fill);
  if (*name == "tz") return read_zone(context, command.zone);
  if (*name == "span") {
    command.span = read_time_span(context);
    return command.span.has_value();
  }
  if (*name == "limit") {
    const std::optional<std::uint64_t> limit = read_count(context);
    command.limit = limit.value_or(0);
    return limit.has_value();
  }
  const std::optional<OptionValue> format = read_value(context);
  if (!format) return false;
  command.long_format = equal_ignoring_case(format->text, "long");
  if (command.long_format || equal_ignoring_case(format->text, "wide")) return true;
  return context.fail(format->span, fmt::format("unknown format '{}'", format->text),
                      "long or wide");
}

bool read_streamstats_option(Context& context, StreamstatsCommand& command) {
  const std::optional<std::string> name =
      read_option_name(context, "streamstats", {"window", "current"});
  if (!name) return false;
  if (*name == "current") return read_bool(context, command.current);
  const std::optional<std::uint64_t> window = read_count(context);
  command.window = window.value_or(0);
  return window.has_value();
}

// startswith= and endswith=: "phrase", (search) or eval(EXPR).
bool read_condition(Context& context, std::optional<TransactionCommand::Condition>& result) {
  Cursor& cursor = context.cursor;
  TransactionCommand::Condition condition;
  const char c = cursor.peek();
  if (c == '"' || c == '\'') {
    const std::size_t start = cursor.position();
    const std::optional<std::string_view> raw = cursor.read_quoted_raw();
    if (!raw) return parse_string(context).has_value();  // Which reports the open quote.
    SearchExpr phrase{.kind = SearchKind::kText, .finds_escaped = finds_escaped_text(context)};
    phrase.values.push_back(quoted_pattern(*raw));
    if (is_all(phrase.values[0])) phrase = {.kind = SearchKind::kAll};
    phrase.span = cursor.span_from(start);
    condition.search = std::make_shared<const SearchExpr>(std::move(phrase));
  } else if (c == '(') {
    cursor.accept('(');
    condition.search = parse_search(context, false);
    if (!condition.search) return false;
    if (!cursor.accept(')')) return context.fail_here("expected ')'");
  } else {
    bool was_eval = false;
    if (!cursor.next_is("eval"))
      return context.fail_here("expected a condition", "\"text\", (search words) or eval(a=1)");
    condition.expr = parse_aggregate_argument(context, &was_eval);
    if (!condition.expr) return false;
  }
  result = std::move(condition);
  return true;
}

bool read_transaction_option(Context& context, TransactionCommand& command) {
  const std::optional<std::string> name = read_option_name(
      context, "transaction", {"maxspan", "maxpause", "maxevents", "startswith", "endswith"});
  if (!name) return false;
  if (*name == "startswith") return read_condition(context, command.startswith);
  if (*name == "endswith") return read_condition(context, command.endswith);
  if (*name == "maxevents") {
    const std::optional<std::uint64_t> count = read_count(context, 1, "maxevents");
    command.maxevents = count.value_or(1);
    return count.has_value();
  }
  std::optional<std::int64_t>& ns = *name == "maxspan" ? command.maxspan_ns : command.maxpause_ns;
  ns = read_duration(context);
  return ns.has_value();
}

}  // namespace

bool parse_stats_command(Context& context, std::string_view word, std::vector<Command>& commands) {
  AggregateClause clause;
  if (!parse_plain_clause(context, word, clause)) return false;
  commands.push_back(
      {.node = StatsCommand{std::move(clause.aggregates), std::move(clause.by)}, .name = "stats"});
  return true;
}

bool parse_eventstats_command(Context& context, std::string_view word,
                              std::vector<Command>& commands) {
  AggregateClause clause;
  if (!parse_plain_clause(context, word, clause)) return false;
  commands.push_back({.node = EventstatsCommand{std::move(clause.aggregates), std::move(clause.by)},
                      .name = "eventstats"});
  return true;
}

bool parse_streamstats_command(Context& context, std::string_view word,
                               std::vector<Command>& commands) {
  StreamstatsCommand command;
  AggregateClause clause;
  const auto read_option = [&] { return read_streamstats_option(context, command); };
  if (!parse_aggregate_clause(context, word, clause, read_option)) return false;
  command.aggregates = std::move(clause.aggregates);
  command.by = std::move(clause.by);
  commands.push_back({.node = std::move(command), .name = "streamstats"});
  return true;
}

bool parse_timechart_command(Context& context, std::string_view word,
                             std::vector<Command>& commands) {
  TimechartCommand command;
  command.fills_range = context.splunk();
  AggregateClause clause;
  const auto read_option = [&] { return read_timechart_option(context, command); };
  if (!parse_aggregate_clause(context, word, clause, read_option)) return false;
  if (clause.by.size() > 1)
    return context.fail(clause.by[1].span, "timechart accepts only one field after 'by'",
                        "bin _time span=5m | stats ... by _time, a, b");
  command.aggregates = std::move(clause.aggregates);
  if (!clause.by.empty()) command.by = std::move(clause.by.front());
  if (context.splunk() && !command.span && command.bins == 0) command.bins = 100;
  complete_zone(context, command.zone);
  commands.push_back({.node = std::move(command), .name = "timechart"});
  return true;
}

bool parse_xyseries_command(Context& context, std::string_view, std::vector<Command>& commands) {
  XyseriesCommand command;
  for (std::string* name : {&command.x, &command.y, &command.value}) {
    if (context.at_command_end())
      return context.fail_here("xyseries needs three fields", "xyseries x y value");
    std::optional<FieldName> field = parse_field_name(context, false);
    if (!field) return false;
    *name = std::move(field->name);
    if (name == &command.y) command.y_span = field->span;
    if (name != &command.value) context.cursor.accept(',');
  }
  commands.push_back({.node = std::move(command), .name = "xyseries"});
  return true;
}

bool parse_transaction_command(Context& context, std::string_view word,
                               std::vector<Command>& commands) {
  TransactionCommand command;
  while (!context.at_command_end()) {
    if (at_option(context)) {
      if (!read_transaction_option(context, command)) return false;
    } else if (command.fields.empty()) {
      if (!parse_names(context, word, "", command.fields)) return false;
    } else {
      return context.fail_here("unexpected text in transaction");
    }
  }
  const bool has_key = !command.fields.empty();
  if (!has_key && !command.startswith && !command.endswith)
    return context.fail_here("transaction needs a field");
  Rewriter out(context, commands);
  if (!has_key) out.eval(command.fields.emplace_back("_all_events"), out.value(1));
  out.add("transaction", command);
  if (!has_key) out.remove(command.fields);
  return true;
}

}  // namespace lynxdb::spl2
