// For commands that add fields which depend on other rows of the same key, in order of time. Only
// the few columns that they look at are sorted; the rows keep their order. Everything spills.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "query/engine/rows/ordered_results.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"

namespace lynxdb::query {

class SortedWalk {
 public:
  virtual ~SortedWalk() = default;

  // The columns that visit() needs of these rows.
  virtual event::EventBatch project(const event::EventBatch& rows) const = 0;
  // Gets the projections in sorted order, with kOrdinalField.
  virtual Result<> visit(const event::EventBatch& sorted, OrderedResults& results) = 0;
  // After this, every row must have its result.
  virtual Result<> finish(OrderedResults& /*results*/) { return {}; }
};

struct SortedWalkSpec {
  std::string command;
  std::vector<spl2::SortKey> order;  // Over the projection and kOrdinalField.
  std::vector<std::string> outputs;
};

OperatorPtr make_sorted_walk(OperatorPtr input, std::unique_ptr<SortedWalk> walk,
                             SortedWalkSpec spec, Execution& execution);

}  // namespace lynxdb::query
