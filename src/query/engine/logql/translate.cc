#include "query/engine/logql/translate.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <span>
#include <utility>
#include <variant>

#include "platform/base/ascii.h"
#include "query/engine/logql/arguments.h"
#include "query/engine/logql/dialect.h"
#include "query/engine/logql/samples.h"
#include "query/engine/logql/scan_rows.h"
#include "query/logql/series/scan_plan.h"
#include "query/logql/stages/pipeline.h"
#include "query/logql/stored/event_labels.h"
#include "query/logql/syntax/printer.h"
#include "query/spl2/printing/name_printer.h"

namespace lynxdb::query {
namespace {

// Lets the scan skip other tenants. A regular expression, because searches ignore case and `=`
// takes "07" for 7.
std::string tenant_prefilter_text(const std::vector<std::string>& tenants) {
  if (tenants.empty()) return " | where false";
  // An event without a tenant can have any value in that field.
  if (std::ranges::count(tenants, "") > 0) return "";
  std::string choices;
  for (const std::string& tenant : tenants) {
    if (&tenant != &tenants.front()) choices += '|';
    for (const char c : tenant) {
      const auto byte = static_cast<unsigned char>(c);
      choices += byte >= 0x80 || base::is_alphanumeric(c) ? std::string(1, c)
                                                          : fmt::format("\\x{:02x}", byte);
    }
  }
  return fmt::format(" | where match(tenant, {})", spl2::in_quotes("\\A(?:" + choices + ")\\z"));
}

std::vector<std::string> stream_labels_of(const LogqlScope& scope) {
  return scope.options.labels.value_or(logql::default_stream_labels());
}

std::string candidates_text(const logql::LogQuery& query, const LogqlScope& scope,
                            std::string_view time_bounds = "") {
  const std::string prefilter = logql::prefilter_text(query, stream_labels_of(scope));
  const std::string narrowing = fmt::format(
      "{}{}{}", prefilter.empty() || prefilter.starts_with(' ') ? "" : " ", prefilter, time_bounds);
  if (!scope.tenants) return "FROM *" + narrowing;
  const LogqlArguments tenants{.word = "logql_tenant", .options = {{"tenants", *scope.tenants}}};
  return fmt::format("FROM *{}{} | {}", tenant_prefilter_text(*scope.tenants), narrowing,
                     tenants.text());
}

LogqlArguments pipeline_command(std::string word, std::span<const logql::Matcher> selector,
                                std::span<const logql::Stage> stages, const LogqlScope& scope) {
  return {std::move(word),
          {logql::to_text(selector), logql::to_text(stages)},
          {{"labels", stream_labels_of(scope)}, {"level", kLogqlLevelOption}}};
}

// Moves the line filters that see the stored line from `stages` into a command of their own. The
// scan answers it from templates, and what follows may then need no line at all.
std::string take_line_filters(std::vector<logql::Stage>& stages, const LogqlScope& scope) {
  std::vector<logql::Stage> taken;
  bool is_changed = false;
  for (logql::Stage& stage : std::exchange(stages, {})) {
    is_changed = is_changed || logql::may_change_line(stage);
    const auto* const filter = std::get_if<logql::LineFilter>(&stage.node);
    // Grafana's query builder begins with |= ``, which is left out.
    if (filter == nullptr || is_changed)
      stages.push_back(std::move(stage));
    else if (filter->is_negated || filter->kind == logql::LineFilter::Kind::kPattern ||
             filter->terms.size() != 1 || !filter->terms.front().text.empty())
      taken.push_back(std::move(stage));
  }
  return taken.empty() ? "" : " | " + pipeline_command("logql_filter", {}, taken, scope).text();
}

// Here its mistakes still have their place in the user's text.
Result<> check_stages(std::span<const logql::Stage> stages, const logql::Unwrap* unwrap) {
  TRY(logql::Pipeline::compile(stages, unwrap, {}, 0));
  return {};
}

Result<std::string> entries_text(const logql::LogQuery& query, const LogqlScope& scope,
                                 const std::string& flag, const std::string& between = "") {
  LogqlArguments entries = pipeline_command("logql_entries", query.selector, query.stages, scope);
  if (!flag.empty()) entries.options[flag] = std::int64_t{1};
  return TRY(logql_events_text(query, scope)) + between + " | " + entries.text();
}

std::int64_t series_max_of(const LogqlScope& scope) {
  return logql::saturated(logql::WideNs{scope.options.series_max});
}

void set_unwrap_options(const logql::Unwrap& unwrap, LogqlArguments& samples) {
  samples.options["unwrap"] = unwrap.label;
  samples.options["value"] =
      std::string(kConversionNames[static_cast<std::size_t>(unwrap.conversion)]);
  std::vector<logql::Stage> filters;
  filters.reserve(unwrap.filters.size());
  for (const logql::LabelFilter& filter : unwrap.filters) filters.push_back({.node = filter});
  if (!filters.empty()) samples.options["then"] = logql::to_text(filters);
}

bool is_changed_by_copies(const logql::RangeAggregation& aggregation) {
  using enum logql::RangeFunction;
  const logql::RangeFunction function = aggregation.function;
  return function != kAbsent && function != kMin && function != kMax && function != kFirst &&
         function != kLast;
}

// About a 16th of the range. For all but short ranges, it is made of a summary's periods.
std::int64_t replay_period_ns(std::int64_t range_ns) {
  constexpr std::int64_t kMinuteNs = 60'000'000'000;
  const std::int64_t least_ns = (range_ns / 16) + 1;
  if (range_ns < 2 * kMinuteNs) return least_ns;
  for (const std::int64_t period_ns : {kMinuteNs, 5 * kMinuteNs})
    if (least_ns <= period_ns) return period_ns;
  return ((least_ns / (15 * kMinuteNs)) + 1) * 15 * kMinuteNs;
}

// Sets the slices of a scan, and gives commands that narrow its time range.
using ScanTimes = std::function<std::string(const logql::RangeAggregation&, LogqlArguments&)>;

Result<std::string> range_scan_text(const logql::RangeScan& scan, std::size_t number,
                                    const ScanTimes& times, const LogqlScope& scope) {
  const logql::RangeAggregation& aggregation = *scan.aggregation;
  const logql::LogQuery& logs = aggregation.logs;
  TRY(check_stages(logs.stages, aggregation.unwrap ? &*aggregation.unwrap : nullptr));
  const logql::Summary summary = logql::summary_of(aggregation);
  std::vector<logql::Stage> stages = scan.stages;
  const std::string line_filters = take_line_filters(stages, scope);
  LogqlArguments samples = pipeline_command("logql_samples", logs.selector, stages, scope);
  samples.options["summary"] = std::string(kSummaryNames[static_cast<std::size_t>(summary)]);
  if (scan.grouping)
    samples.options[scan.grouping->is_without ? "without" : "by"] = scan.grouping->labels;
  if (scope.skips_errors) samples.options["skip_errors"] = std::int64_t{1};
  if (scan.is_result) samples.options["series_max"] = series_max_of(scope);
  if (aggregation.unwrap) set_unwrap_options(*aggregation.unwrap, samples);
  const std::string bounds = times(aggregation, samples);
  const bool collapses = is_changed_by_copies(aggregation);
  if (collapses) samples.options["period"] = replay_period_ns(aggregation.range_ns);
  return fmt::format("{}{} | {} {}", candidates_text(logs, scope, bounds), line_filters,
                     samples.text(), scan_groups_text(summary, number, collapses));
}

Result<std::string> metric_text(const logql::Expr& expr, std::span<const logql::RangeScan> scans,
                                const ScanTimes& times, LogqlArguments last,
                                const LogqlScope& scope) {
  std::string text = scans.empty() ? "| makeresults" : "";
  for (std::size_t i = 0; i < scans.size(); ++i) {
    const std::string scan = TRY(range_scan_text(scans[i], i, times, scope));
    text += i == 0 ? scan : " | append [" + scan + "]";
  }
  last.texts = {logql::to_text(expr)};
  last.options["series_max"] = series_max_of(scope);
  return text + " | " + last.text();
}

// The same steps, with the last one as their end.
Result<logql::Steps> steps_taken(const logql::Steps& steps) {
  const logql::WideNs after_first = TRY(logql::count_steps(steps)) - 1;
  return logql::Steps{steps.start_ns,
                      logql::saturated(steps.start_ns + after_first * steps.step_ns),
                      after_first == 0 ? 1 : steps.step_ns};
}

// from <= _time < to
using WindowsRange = std::pair<std::int64_t, std::int64_t>;

WindowsRange range_of_windows(const logql::RangeAggregation& aggregation,
                              const logql::Steps& steps) {
  // Times that SPL2 can write: the years 1684 to 2255.
  const auto writable = [](logql::WideNs ns) {
    constexpr std::int64_t kTimeMaxNs = 9'000'000'000'000'000'000;
    return std::clamp(logql::saturated(ns), -kTimeMaxNs, kTimeMaxNs);
  };
  const logql::WideNs shift = 1 - logql::WideNs{aggregation.offset_ns};
  return {writable(steps.start_ns + shift - aggregation.range_ns), writable(steps.end_ns + shift)};
}

std::string time_bound_text(std::string_view op, std::int64_t ns) {
  return fmt::format(" | search _time{}\"{}\"", op, event::timestamp_text(ns));
}

}  // namespace

Result<std::string> logql_events_text(const logql::LogQuery& query, const LogqlScope& scope) {
  TRY(check_stages(query.stages, nullptr));
  std::vector<logql::Stage> stages = query.stages;
  const std::string candidates = candidates_text(query, scope) + take_line_filters(stages, scope);
  // What follows the last filter drops no line.
  while (!stages.empty() &&
         !logql::is_stage_of<logql::LineFilter, logql::LabelFilter>(stages.back()))
    stages.pop_back();
  if (stages.empty() && query.selector.empty()) return candidates;
  return candidates + " | " +
         pipeline_command("logql_filter", query.selector, stages, scope).text();
}

Result<std::string> logql_entries_text(const logql::LogQuery& query, const LogqlScope& scope) {
  return entries_text(query, scope, "");
}

Result<std::string> logql_sampled_entries_text(const logql::LogQuery& query,
                                               const LogqlScope& scope, double share) {
  constexpr double kRandomValues = 2147483648.0;  // Of random().
  return entries_text(query, scope, "",
                      fmt::format(" | where random() < {}", std::llround(kRandomValues * share)));
}

Result<std::string> logql_identified_entries_text(const logql::LogQuery& query,
                                                  const LogqlScope& scope) {
  return entries_text(query, scope, "identify");
}

Result<std::string> logql_streams_text(const std::vector<logql::Matcher>& selector,
                                       const StreamGrouping& grouping, const LogqlScope& scope) {
  if (grouping.step_ns < 0) return Error{ErrorCode::kInvalidArgument, "the step must be positive"};
  LogqlArguments samples = pipeline_command("logql_samples", selector, {}, scope);
  samples.options["streams"] = std::int64_t{1};
  if (grouping.labels) samples.options["by"] = *grouping.labels;
  if (grouping.counts_bytes) samples.options["summary"] = std::string("sum");
  if (grouping.step_ns > 0) {
    samples.options["step"] = grouping.step_ns;
    samples.options["phase"] = std::int64_t{-1};
  }
  return fmt::format(
      "{} | {} | stats {} AS entries{} by {}{}", candidates_text({.selector = selector}, scope),
      samples.text(),
      sample_count_text(grouping.counts_bytes ? logql::Summary::kSum : logql::Summary::kCount),
      grouping.counts_bytes ? fmt::format(", sum({}) AS bytes", kSampleValue) : "", kLogqlLabels,
      grouping.step_ns > 0 ? ", _time" : "");
}

Result<LogqlSeriesQuery> logql_series_query(const logql::Expr& expr, const logql::Steps& steps,
                                            const LogqlScope& scope) {
  if (std::holds_alternative<logql::LogQuery>(expr.node))
    return Error{ErrorCode::kInvalidArgument, "a log query has no series"};
  const logql::Steps taken = TRY(steps_taken(steps));
  const std::vector<logql::RangeScan> scans = logql::plan_scans(expr);
  WindowsRange all = range_of_windows(
      scans.empty() ? logql::RangeAggregation{.range_ns = 1} : *scans.front().aggregation, taken);
  for (const logql::RangeScan& scan : scans) {
    const WindowsRange own = range_of_windows(*scan.aggregation, taken);
    all = {std::min(all.first, own.first), std::max(all.second, own.second)};
  }
  // Only the phase of the steps is in the text, so that the result cache serves a moving range.
  const auto times = [&](const logql::RangeAggregation& aggregation, LogqlArguments& samples) {
    if (!taken.is_instant()) {
      samples.options["step"] = taken.step_ns;
      samples.options["range"] = aggregation.range_ns;
      samples.options["phase"] =
          logql::phase_of(logql::WideNs{taken.start_ns} - aggregation.offset_ns, taken.step_ns);
    }
    const WindowsRange own = range_of_windows(aggregation, taken);
    return (own.first > all.first ? time_bound_text(">=", own.first) : "") +
           (own.second < all.second ? time_bound_text("<", own.second) : "");
  };
  const LogqlArguments last{
      .word = "logql_series",
      .options = {{"start", taken.start_ns}, {"end", taken.end_ns}, {"step", taken.step_ns}}};
  return LogqlSeriesQuery{TRY(metric_text(expr, scans, times, last, scope)), all.first, all.second};
}

Result<std::string> logql_dialect_text(const logql::Expr& expr, const spl2::ParseOptions& options) {
  const LogqlScope scope{.options = options.logql};
  if (const auto* query = std::get_if<logql::LogQuery>(&expr.node))
    return TRY(entries_text(*query, scope, "built_ins")) + " | logql_fields";
  const std::vector<logql::RangeScan> scans = logql::plan_scans(expr);
  if (std::ranges::any_of(scans, [](auto& scan) { return scan.aggregation->offset_ns < 0; }))
    return Error{ErrorCode::kInvalidArgument, "a negative offset is not supported in a timechart",
                 "move the time range instead, or use /loki/api/v1/query_range"};
  const std::int64_t step_ns = smallest_logql_range(scans);
  const auto times = [&](const logql::RangeAggregation& aggregation, LogqlArguments& samples) {
    samples.options["step"] = step_ns;
    samples.options["range"] = aggregation.range_ns;
    samples.options["phase"] = -aggregation.offset_ns;
    samples.options["fit"] = std::int64_t{1};
    return std::string();
  };
  return metric_text(expr, scans, times, {.word = "logql_chart", .options = {{"step", step_ns}}},
                     scope);
}

}  // namespace lynxdb::query
