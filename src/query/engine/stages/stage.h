// Commands that make groups: the part beside the workers, and what puts the groups together.
#pragma once

#include <memory>
#include <vector>

#include "platform/base/result.h"
#include "query/engine/operators/operators.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"
#include "query/groups/aggregation.h"
#include "query/groups/compile_context.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// A stats-like command cut in two: `spec` is computed beside the workers (and later beside the
// shards), `finish` turns the merged groups into the command's rows. Immutable.
class AggregatingStage {
 public:
  virtual ~AggregatingStage() = default;
  virtual std::shared_ptr<const AggregationSpec> spec() const = 0;
  virtual OperatorPtr finish(std::vector<std::unique_ptr<PartialAggregation>> parts,
                             Execution& execution) const = 0;
};

using StagePtr = std::shared_ptr<const AggregatingStage>;

Result<StagePtr> make_stage(const spl2::StatsCommand& command, const CompileContext& context);
Result<StagePtr> make_stage(const spl2::TimechartCommand& command, const CompileContext& context);
Result<StagePtr> make_stage(const spl2::TopCommand& command, const CompileContext& context);
Result<StagePtr> make_stage(const spl2::PatternsCommand& command, const CompileContext& context);
Result<StagePtr> make_stage(const spl2::FacetsCommand& command, const CompileContext& context);

// As stats, with a step behind it that turns its rows into the command's.
using FinishRows = std::function<Result<OperatorPtr>(const OpenPipeline& groups, Execution&)>;
StagePtr make_finishing_stage(AggregationSpec spec, FinishRows finish);

}  // namespace lynxdb::query
