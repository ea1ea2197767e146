// The operators between series. Errors: those of Frame::settle(), and kConflict where noted.
#pragma once

#include "platform/base/result.h"
#include "query/logql/series/frame.h"
#include "query/logql/syntax/ast.h"

namespace lynxdb::logql {

inline bool is_sorting(VectorFunction function) {
  return function == VectorFunction::kSort || function == VectorFunction::kSortDesc;
}

Result<Frame> aggregate_series(const VectorAggregation& aggregation, const Frame& input);

// kConflict if a match is ambiguous at some step.
Result<Frame> combine_series(const BinaryOperation& operation, const Frame& left,
                             const Frame& right);
Result<Frame> combine_with_number(const BinaryOperation& operation, const Frame& input,
                                  double number, bool is_number_left);

Result<Frame> replace_label(const LabelReplace& replace, const Frame& input);

}  // namespace lynxdb::logql
