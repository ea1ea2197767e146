#include "query/logql/series/slices.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <utility>

namespace lynxdb::logql {

std::int64_t saturated(WideNs ns) {
  using Limits = std::numeric_limits<std::int64_t>;
  return static_cast<std::int64_t>(std::clamp<WideNs>(ns, Limits::min(), Limits::max()));
}

std::int64_t phase_of(WideNs ns, std::int64_t step_ns) {
  const auto rest = static_cast<std::int64_t>(ns % step_ns);
  return rest < 0 ? rest + step_ns : rest;
}

Result<std::size_t> count_steps(const Steps& steps) {
  if (steps.is_instant()) return std::size_t{1};
  if (steps.end_ns < steps.start_ns)
    return Error{ErrorCode::kInvalidArgument, "the end of the time range is before its start"};
  if (steps.step_ns <= 0) return Error{ErrorCode::kInvalidArgument, "the step must be positive"};
  const WideNs count = (WideNs{steps.end_ns} - steps.start_ns) / steps.step_ns;
  // Grafana may ask for exactly kStepsMax, and aligning its range adds a step at each end.
  if (count > kStepsMax + 2)
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("the query has more than {} steps", kStepsMax),
                 "use a longer step or a shorter time range"};
  return static_cast<std::size_t>(count) + 1;
}

SliceBounds slice_at(const WindowGrid& grid, std::int64_t time_ns) {
  const std::int64_t to_end = phase_of(WideNs{grid.phase_ns} - time_ns, grid.step_ns);
  const WideNs end = WideNs{time_ns} + to_end;
  // A window starts this long before the end of the step.
  const std::int64_t rest = grid.range_ns % grid.step_ns;
  if (to_end < rest) return {saturated(end - rest + 1), saturated(end)};
  return {saturated(end - grid.step_ns + 1), saturated(end - rest), grid.range_ns < grid.step_ns};
}

Summary summary_of(const RangeAggregation& aggregation) {
  using enum Summary;
  // By RangeFunction.
  constexpr std::array kSummaries{kCount, kCount, kSum,   kSum,  kCount,   kSamples, kSum,   kSum,
                                  kMin,   kMax,   kFirst, kLast, kMoments, kMoments, kValues};
  if (aggregation.function == RangeFunction::kRate && aggregation.unwrap) return kSum;
  return kSummaries[std::to_underlying(aggregation.function)];
}

Slice slice_of_value(Summary summary, std::int64_t end_ns, std::int64_t count, double value) {
  return {.end_ns = end_ns,
          .count = count,
          .value = summary == Summary::kSum ? value * static_cast<double>(count) : value,
          .variance = std::isfinite(value) ? 0 : std::numeric_limits<double>::quiet_NaN()};
}

}  // namespace lynxdb::logql
