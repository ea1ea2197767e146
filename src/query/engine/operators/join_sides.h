// A join holds its right side, which is often the larger one: few errors, and all requests.
#pragma once

#include <string>
#include <vector>

#include "query/engine/operators/operators.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"

namespace lynxdb::query {

struct JoinSides {
  OperatorPtr left;
  OperatorPtr right;  // Uses `left`, and must be read to its end first.
};

// Once the right side has given many rows, the left one is read ahead. If all of it fits in a small
// part of the query's memory, most right rows without a partner are left out from then on.
// `is_read_whole`: as in JoinPlace; then reading ahead costs nothing, and begins sooner.
Result<JoinSides> without_lone_right_rows(OperatorPtr left, const OpenRightSide& open_right,
                                          std::vector<std::string> fields, bool is_read_whole,
                                          Execution& execution);

}  // namespace lynxdb::query
