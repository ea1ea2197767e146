// What a metric query needs from the events: one scan for each of its range aggregations.
#pragma once

#include <optional>
#include <vector>

#include "query/logql/syntax/ast.h"

namespace lynxdb::logql {

struct RangeScan {
  const RangeAggregation* aggregation = nullptr;  // Points into the query.
  // To run instead of the aggregation's own: without the parsers whose labels nobody reads.
  std::vector<Stage> stages{};
  // The labels that identify a series, which may be fewer than without the operators around it.
  std::optional<Grouping> grouping{};
  bool is_result = false;  // Each of its series becomes one of the query's result.
};

// From left to right.
std::vector<RangeScan> plan_scans(const Expr& expr);

}  // namespace lynxdb::logql
