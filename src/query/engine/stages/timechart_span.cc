#include "query/engine/stages/timechart_span.h"

#include <cmath>
#include <vector>

#include "query/expression/buckets/time_bucket.h"

namespace lynxdb::query {
namespace {

constexpr double kBucketsMax = 100;

std::vector<spl2::TimeSpan> all_spans() {
  struct Step {
    std::int64_t seconds;
    const char* text;
  };
  static constexpr Step kLadder[] = {{1, "1s"},      {5, "5s"},     {10, "10s"},   {30, "30s"},
                                     {60, "1m"},     {300, "5m"},   {600, "10m"},  {900, "15m"},
                                     {1800, "30m"},  {3600, "1h"},  {10800, "3h"}, {21600, "6h"},
                                     {43200, "12h"}, {86400, "1d"}, {604800, "7d"}};
  std::vector<spl2::TimeSpan> spans;
  for (const Step& step : kLadder)
    spans.push_back({.ns = step.seconds * event::kNsPerSecond, .months = 0, .text = step.text});
  return spans;
}

double buckets_max(std::uint64_t bins) {
  return bins == 0 ? kBucketsMax : static_cast<double>(bins);
}

// With bins=, only the spans that Splunk chooses.
bool may_choose(const spl2::TimeSpan& span, std::uint64_t bins, std::int64_t span_min_ns) {
  const bool is_ours =
      span.text == "15m" || span.text == "3h" || span.text == "6h" || span.text == "12h";
  return span.ns >= span_min_ns && (bins == 0 || !is_ours);
}

spl2::TimeSpan span_for(double range_ns, const spl2::TimechartCommand& command) {
  for (const spl2::TimeSpan& span : timechart_spans())
    if (may_choose(span, command.bins, command.span_min_ns) &&
        range_ns <= buckets_max(command.bins) * static_cast<double>(span.ns))
      return span;
  return timechart_spans().back();
}

// From the first bucket to the last.
double buckets_of(const std::set<std::int64_t>& starts, const spl2::TimeSpan& span,
                  const event::TimeZone& zone) {
  double buckets = 1;
  std::optional<std::int64_t> last;
  for (const std::int64_t start : starts) {
    const std::int64_t bucket = floor_time(start, span, zone);
    const double distance = last ? static_cast<double>(bucket) - static_cast<double>(*last) : 0;
    buckets += distance > static_cast<double>(kAstrayNs)
                   ? 1
                   : std::round(distance / static_cast<double>(span.ns));
    last = bucket;
  }
  return buckets;
}

}  // namespace

std::span<const spl2::TimeSpan> timechart_spans() {
  static const std::vector<spl2::TimeSpan> spans = all_spans();
  return spans;
}

std::optional<spl2::TimeSpan> timechart_span(const spl2::TimechartCommand& command,
                                             const std::optional<std::int64_t>& from_ns,
                                             std::int64_t to_ns) {
  if (command.span) return command.span;
  if (from_ns) return span_for(static_cast<double>(to_ns) - static_cast<double>(*from_ns), command);
  return std::nullopt;
}

spl2::TimeSpan fitting_span(const std::set<std::int64_t>& starts, const event::TimeZone& zone,
                            std::uint64_t bins, std::int64_t span_min_ns) {
  for (const spl2::TimeSpan& span : timechart_spans())
    if (may_choose(span, bins, span_min_ns) && buckets_of(starts, span, zone) <= buckets_max(bins))
      return span;
  return timechart_spans().back();
}

}  // namespace lynxdb::query
