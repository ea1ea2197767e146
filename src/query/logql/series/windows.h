// The range functions: from the slices of one series to its value in each window.
#pragma once

#include <cstddef>
#include <functional>
#include <vector>

#include "query/logql/series/series.h"
#include "query/logql/series/slices.h"
#include "query/logql/syntax/ast.h"

namespace lynxdb::logql {

// Calls `emit` for each of the `step_count` steps whose window has samples, in order. `slices` are
// in any order, and hold summary_of(aggregation). Apart from sorting them, the time is linear in
// the slices and the points, however much the windows overlap; quantiles add a logarithm.
void evaluate_windows(const RangeAggregation& aggregation, const Steps& steps,
                      std::size_t step_count, std::vector<Slice> slices,
                      const std::function<void(std::size_t step, double value)>& emit);

// An upper bound of what that takes for each slice.
inline constexpr std::size_t kWindowBytesPerSlice = 128;

}  // namespace lynxdb::logql
