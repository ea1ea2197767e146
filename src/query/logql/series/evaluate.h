// A metric query's result, from the slices of its range aggregations.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/memory_budget.h"
#include "platform/base/result.h"
#include "query/logql/series/series.h"
#include "query/logql/series/slices.h"
#include "query/logql/syntax/ast.h"

namespace lynxdb::logql {

// What one RangeScan found, by Series::labels.
using ScanSlices = std::map<std::string, std::vector<Slice>, std::less<>>;

struct EvaluationLimits {
  base::MemoryBudget& memory;
  std::function<Result<>()> check_cancelled;
  std::size_t series_max = 0;  // Of the result. Only memory limits the series on the way there.
};

// `scans` are those of plan_scans(expr). The series are sorted by their labels, unless an instant
// query sorts them itself. Errors: kInvalidArgument for too many steps or series, kConflict for
// series that cannot be told apart, kOutOfBudget, and those of check_cancelled.
Result<std::vector<Series>> evaluate(const Expr& expr, const Steps& steps,
                                     std::vector<ScanSlices> scans, const EvaluationLimits& limits);

Error too_many_series(std::size_t series_max);

// Series::labels as `{a="b", c="d"}`.
std::string series_name(std::string_view labels);

}  // namespace lynxdb::logql
