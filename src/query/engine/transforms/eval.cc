#include <utility>

#include "query/engine/transforms/transforms.h"
#include "query/expression/nodes/time_value.h"

namespace lynxdb::query {
namespace {

class EvalTransform final : public Transform {
 public:
  explicit EvalTransform(std::vector<EvalAssignment> assignments)
      : assignments_(std::move(assignments)) {}

  Result<event::EventBatch> apply(event::EventBatch batch) const override {
    for (const EvalAssignment& assignment : assignments_) {
      event::ColumnPtr column = assignment.expr->evaluate(batch);
      // Everything downstream (order, bin, timechart) relies on it.
      if (assignment.field == event::kTime) column = timestamps_of(column);
      batch.set(assignment.field, std::move(column), true);
    }
    return batch;
  }
  std::string_view command() const override { return "eval"; }

 private:
  std::vector<EvalAssignment> assignments_;
};

}  // namespace

TransformPtr make_eval(std::vector<EvalAssignment> assignments) {
  return std::make_shared<EvalTransform>(std::move(assignments));
}

}  // namespace lynxdb::query
