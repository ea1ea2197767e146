// stats: the merged groups are the rows.
#include "query/engine/stages/stage.h"
#include "query/groups/compile_context.h"
#include "query/groups/compile_spec.h"

namespace lynxdb::query {
namespace {

class StatsStage final : public AggregatingStage {
 public:
  explicit StatsStage(AggregationSpec spec, FinishRows finish = nullptr)
      : spec_(std::make_shared<const AggregationSpec>(std::move(spec))),
        finish_(std::move(finish)) {}

  std::shared_ptr<const AggregationSpec> spec() const override { return spec_; }
  OperatorPtr finish(std::vector<std::unique_ptr<PartialAggregation>> parts,
                     Execution& execution) const override {
    auto rows =
        std::make_shared<OperatorPtr>(merge_aggregation(spec_, std::move(parts), execution));
    if (!finish_) return std::move(*rows);
    return make_deferred(
        [rows, finish = finish_, &execution] {
          return finish([&] { return std::move(*rows); }, execution);
        },
        execution);
  }

 private:
  std::shared_ptr<const AggregationSpec> spec_;
  FinishRows finish_;
};

}  // namespace

StagePtr make_finishing_stage(AggregationSpec spec, FinishRows finish) {
  return std::make_shared<StatsStage>(std::move(spec), std::move(finish));
}

Result<StagePtr> make_stage(const spl2::StatsCommand& command, const CompileContext& context) {
  AggregationSpec spec = TRY(compile_spec(command.aggregates, command.by, "stats", context));
  spec.first_rows = context.first_rows;
  spec.any_order = context.any_order;
  return StagePtr(std::make_shared<StatsStage>(std::move(spec)));
}

}  // namespace lynxdb::query
