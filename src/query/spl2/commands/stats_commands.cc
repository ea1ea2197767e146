// stats, eventstats and streamstats.

#include <algorithm>
#include <utility>

#include "query/spl2/commands/aggregate_results.h"
#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/expansion/generated.h"
#include "query/spl2/expressions/expression_parser.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

bool read_allnum(Context& context) {
  const Span span = context.token_span();
  bool is_set = false;
  if (!read_bool(context, is_set)) return false;
  return !is_set ||
         context.allows_difference(span, "allnum is ignored",
                                   "aggregates skip values that are not numbers; leave it out");
}

// Splunk's `by _time span=1h` bins the key.
bool add_key_span(Context& context, AggregateClause& clause) {
  if (std::ranges::count(clause.by, "_time", &ByKey::output) == 0)
    return context.fail_here("span= needs the key _time", "by _time span=1h");
  BinCommand bin;
  bin.field = bin.output = "_time";
  bin.time_span = read_time_span(context);
  complete_zone(context, bin.zone);
  if (bin.time_span) clause.before.push_back({.node = bin, .name = "bin"});
  return bin.time_span.has_value();
}

// `"("a > 1")"` as Splunk's manual has it, `"a > 1"` or `(a > 1)`.
bool read_reset_condition(Context& context, ExprPtr& condition) {
  constexpr std::string_view kOpen = R"~("(")~";
  constexpr std::string_view kClose = R"~(")")~";
  Cursor& cursor = context.cursor;
  if (cursor.peek() != '"') return (condition = parse_expression(context)) != nullptr;
  const std::size_t start = cursor.position();
  const std::string_view rest = cursor.text().substr(start);
  std::size_t close = rest.starts_with(kOpen) ? rest.find(kClose, kOpen.size()) : std::string::npos;
  // In `\"x\")")"` the first match is an escaped quote.
  while (close != std::string::npos && rest[close - 1] == '\\')
    close = rest.find(kClose, close + 1);
  std::string text;
  if (close != std::string::npos) {
    text = unescape(rest.substr(kOpen.size(), close - kOpen.size()));
    cursor.seek(start + close + kClose.size());
  } else if (!read_text(context, text)) {
    return false;
  }
  const Span span = cursor.span_from(start);
  std::vector<Command> parsed;
  if (!add_generated(context, span, "where " + text, parsed, context.dialect)) return false;
  const auto* where = parsed.size() == 1 ? std::get_if<WhereCommand>(&parsed[0].node) : nullptr;
  if (where == nullptr || !parsed[0].inner.empty())
    return context.fail(span, "expected one condition");
  condition = where->expr;
  return true;
}

bool read_time_window(Context& context, std::int64_t& ns) {
  constexpr std::int64_t kMonthNs = std::int64_t{30} * 86'400 * 1'000'000'000;
  constexpr std::int32_t kMonthsMax = 1200;
  const std::optional<TimeSpan> span = read_time_span(context);
  if (span) ns = span->ns + std::min(span->months, kMonthsMax) * kMonthNs;
  return span.has_value();
}

}  // namespace

bool parse_stats_command(Context& context, std::string_view, std::vector<Command>& commands) {
  AggregateClause clause;
  clause.input = &commands;
  std::optional<std::string> delimiter;
  const auto read_option = [&] {
    return parse_option(context, "stats",
                        {{"span", into(clause, add_key_span)},
                         {"delim", &delimiter},
                         {"allnum", read_allnum},
                         {"partitions"},
                         {"dedup_splitvals", &clause.dedups_keys}});
  };
  if (!parse_aggregate_clause(context, "stats", clause, read_option)) return false;
  if (delimiter)
    for (const std::string& name : clause.outputs) context.list_delimiters[name] = *delimiter;
  add_stats(context, clause, commands);
  return true;
}

bool parse_eventstats_command(Context& context, std::string_view word,
                              std::vector<Command>& commands) {
  AggregateClause clause;
  clause.input = &commands;
  const auto read_option = [&] { return parse_option(context, word, {{"allnum", read_allnum}}); };
  if (!parse_aggregate_clause(context, word, clause, read_option)) return false;
  commands.push_back(
      {.node = EventstatsCommand{clause.aggregates, clause.by}, .name = "eventstats"});
  add_computed_fields(context, clause, commands);
  return true;
}

bool parse_streamstats_command(Context& context, std::string_view word,
                               std::vector<Command>& commands) {
  StreamstatsCommand command;
  command.is_global = context.splunk();
  AggregateClause clause;
  clause.input = &commands;
  const auto read_option = [&] {
    return parse_option(context, "streamstats",
                        {{"window", &command.window},
                         {"current", &command.current},
                         {"global", &command.is_global},
                         {"time_window", into(command.time_window_ns, read_time_window)},
                         {"reset_on_change", &command.reset_on_change},
                         {"reset_before", into(command.reset_before, read_reset_condition)},
                         {"reset_after", into(command.reset_after, read_reset_condition)},
                         {"allnum", read_allnum},
                         {"usenull", &command.use_null}});
  };
  if (!parse_aggregate_clause(context, word, clause, read_option)) return false;
  command.aggregates = clause.aggregates;
  command.by = clause.by;
  if (!context.splunk() && !context.options.is_from_node && word == "streamstats" &&
      command.window > 0 && !command.by.empty() &&
      std::ranges::count(context.seen_options, "global") == 0)
    context.hint(clause.by.front().span,
                 "each group has its own window; global=true shares one, as Splunk does");
  if (context.splunk() && command.reset_on_change && !command.by.empty()) command.use_null = false;
  command.is_global = command.is_global && command.window > 0 && !command.by.empty();
  commands.push_back({.node = std::move(command), .name = "streamstats"});
  add_computed_fields(context, clause, commands);
  return true;
}

}  // namespace lynxdb::spl2
