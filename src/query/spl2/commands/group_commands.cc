#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/aggregate_results.h"
#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/syntax/ascii_case.h"
#include "query/spl2/syntax/option_parser.h"

namespace lynxdb::spl2 {
namespace {

bool read_bins_max(Context& context, std::uint64_t& bins) {
  constexpr std::uint64_t kBinsMax = 50'000;
  bins = std::min(read_count(context, 1, "bins").value_or(0), kBinsMax);
  return bins != 0;
}

bool read_span_min(Context& context, std::int64_t& ns) {
  constexpr std::int64_t kMonthNs = 30 * 86'400'000'000'000;
  const std::optional<TimeSpan> span = read_time_span(context);
  if (span) ns = span->months > 0 ? kMonthNs : span->ns;
  return span.has_value();
}

bool read_chart_format(Context& context, bool& is_long) {
  const std::optional<OptionValue> format = read_value(context);
  if (!format) return false;
  is_long = equal_ignoring_case(format->text, "long");
  if (is_long || equal_ignoring_case(format->text, "wide")) return true;
  return context.fail(format->span, fmt::format("unknown format '{}'", format->text),
                      "long or wide");
}

}  // namespace

bool parse_timechart_command(Context& context, std::string_view, std::vector<Command>& commands) {
  TimechartCommand command;
  command.fills_range = context.splunk();
  AggregateClause clause;
  clause.input = &commands;
  const auto read_option = [&] {
    return parse_option(context, "timechart",
                        {{"span", &command.span},
                         {"limit", into(command.limit, read_series_limit)},
                         {"useother", &command.use_other},
                         {"usenull", &command.use_null},
                         {"cont", &command.fill},
                         {"format", into(command.long_format, read_chart_format)},
                         {"tz", &command.zone},
                         {"bins", into(command.bins, read_bins_max)},
                         {"minspan", into(command.span_min_ns, read_span_min)},
                         {"fixedrange", &command.fills_range},
                         {"partial", &command.keeps_partial},
                         {"nullstr", &command.null_name},
                         {"otherstr", &command.other_name},
                         {"dedup_splitvals", &clause.dedups_keys}});
  };
  if (!parse_aggregate_clause(context, "timechart", clause, read_option)) return false;
  if (clause.by.size() > 1)
    return context.fail(clause.by[1].span, "timechart accepts only one field after 'by'",
                        "bin _time span=5m | stats ... by _time, a, b");
  if (context.splunk() && !command.span && command.bins == 0) command.bins = 100;
  complete_zone(context, command.zone);
  return add_timechart(context, std::move(command), std::move(clause), commands);
}

}  // namespace lynxdb::spl2
