#include <utility>

#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/transforms.h"
#include "query/expression/nodes/time_value.h"

namespace lynxdb::query {

TransformPtr make_eval(std::vector<EvalAssignment> assignments) {
  return make_transform("eval", [assignments = std::move(assignments)](event::EventBatch batch) {
    for (const EvalAssignment& assignment : assignments) {
      event::ColumnPtr column = assignment.expr->evaluate(batch);
      // Everything downstream (order, bin, timechart) relies on it.
      if (assignment.field == event::kTime) column = timestamps_of(column);
      batch.set(assignment.field, std::move(column), true);
    }
    return batch;
  });
}

}  // namespace lynxdb::query
