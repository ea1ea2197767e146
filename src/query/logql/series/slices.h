// Time is cut into slices at both edges of every window, so that a window is a run of whole slices
// and a step needs at most two. Nothing here overflows: times saturate.
#pragma once

#include <cstddef>
#include <cstdint>

#include "platform/base/result.h"
#include "query/logql/series/series.h"
#include "query/logql/syntax/ast.h"

namespace lynxdb::logql {

__extension__ using WideNs = __int128;

std::int64_t saturated(WideNs ns);
// From 0 to step_ns - 1, also for negative times.
std::int64_t phase_of(WideNs ns, std::int64_t step_ns);

// Errors: kInvalidArgument, if they run backwards or are more than kStepsMax + 2.
Result<std::size_t> count_steps(const Steps& steps);

// Windows of range_ns that end at phase_ns plus every multiple of step_ns. Both lengths are
// positive.
struct WindowGrid {
  std::int64_t step_ns = 1;
  std::int64_t phase_ns = 0;
  std::int64_t range_ns = 1;
};

struct SliceBounds {
  std::int64_t first_ns = 0;
  std::int64_t last_ns = -1;
  bool is_gap = false;  // No window covers it.

  bool contains(std::int64_t time_ns) const { return first_ns <= time_ns && time_ns <= last_ns; }
};

SliceBounds slice_at(const WindowGrid& grid, std::int64_t time_ns);

// What a range function needs to know of the samples in a slice, besides their number.
enum class Summary : std::uint8_t {
  kCount,
  kSum,
  kMin,
  kMax,
  kFirst,
  kLast,
  kMoments,  // The mean and the variance.
  kValues,   // A Slice for each distinct value.
  kSamples,  // A Slice for each distinct time and value, which ends at that time.
};

Summary summary_of(const RangeAggregation& aggregation);

// Samples of one series in one slice. Several may share a slice, except for kFirst and kLast.
struct Slice {
  std::int64_t end_ns = 0;  // SliceBounds::last_ns
  std::int64_t count = 0;
  double value = 0;
  double variance = 0;
};

// `count` samples that all have this value.
Slice slice_of_value(Summary summary, std::int64_t end_ns, std::int64_t count, double value);

}  // namespace lynxdb::logql
