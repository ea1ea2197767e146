// stats: the merged groups are the rows.
#include "query/engine/stages/stage.h"
#include "query/groups/compile_context.h"
#include "query/groups/compile_spec.h"

namespace lynxdb::query {

StagePtr make_finishing_stage(AggregationSpec spec, FinishRows finish) {
  const auto finish_groups = [finish = std::move(finish)](const AggregatingStage::Spec& groups,
                                                          AggregationParts parts,
                                                          Execution& execution) {
    auto rows =
        std::make_shared<OperatorPtr>(merge_aggregation(groups, std::move(parts), execution));
    return make_deferred(
        [rows, finish, &execution] { return finish([&] { return std::move(*rows); }, execution); },
        execution);
  };
  return std::make_shared<AggregatingStage>(std::move(spec), finish_groups);
}

Result<StagePtr> make_stage(const spl2::StatsCommand& command, const CompileContext& context) {
  AggregationSpec spec = TRY(compile_spec(command.aggregates, command.by, "stats", context));
  spec.first_rows = context.first_rows;
  spec.any_order = context.any_order;
  return std::make_shared<AggregatingStage>(std::move(spec), merge_aggregation);
}

}  // namespace lynxdb::query
