#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/aggregate_results.h"
#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

bool read_bucket_option(Context& context, const std::string& name, TimechartCommand& command) {
  constexpr std::int64_t kMonthNs = 30 * 86'400'000'000'000;
  constexpr std::uint64_t kBinsMax = 50'000;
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

bool read_timechart_option(Context& context, TimechartCommand& command, AggregateClause& clause) {
  const std::optional<std::string> name = read_option_name(
      context, "timechart",
      {"span", "limit", "useother", "usenull", "cont", "format", "tz", "bins", "minspan",
       "fixedrange", "partial", "nullstr", "otherstr", "dedup_splitvals"});
  if (!name) return false;
  if (*name == "bins" || *name == "minspan" || *name == "fixedrange" || *name == "partial")
    return read_bucket_option(context, *name, command);
  if (*name == "nullstr" || *name == "otherstr")
    return read_text(context, *name == "nullstr" ? command.null_name : command.other_name);
  if (*name == "dedup_splitvals") return read_bool(context, clause.dedups_keys.emplace());
  if (*name == "useother") return read_bool(context, command.use_other);
  if (*name == "usenull") return read_bool(context, command.use_null);
  if (*name == "cont") return read_bool(context, command.fill);
  if (*name == "tz") return read_zone(context, command.zone);
  if (*name == "span") {
    command.span = read_time_span(context);
    return command.span.has_value();
  }
  if (*name == "limit") {
    Cursor& cursor = context.cursor;
    if (cursor.peek_word().starts_with("top")) cursor.seek(cursor.position() + 3);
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

}  // namespace

bool parse_timechart_command(Context& context, std::string_view, std::vector<Command>& commands) {
  TimechartCommand command;
  command.fills_range = context.splunk();
  AggregateClause clause;
  clause.input = &commands;
  const auto read_option = [&] { return read_timechart_option(context, command, clause); };
  if (!parse_aggregate_clause(context, "timechart", clause, read_option)) return false;
  if (clause.by.size() > 1)
    return context.fail(clause.by[1].span, "timechart accepts only one field after 'by'",
                        "bin _time span=5m | stats ... by _time, a, b");
  if (context.splunk() && !command.span && command.bins == 0) command.bins = 100;
  complete_zone(context, command.zone);
  return add_timechart(context, std::move(command), std::move(clause), commands);
}

}  // namespace lynxdb::spl2
