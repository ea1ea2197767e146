// Commands that make groups: the part beside the workers, and what puts the groups together.
#pragma once

#include <functional>
#include <memory>
#include <utility>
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
  using Spec = std::shared_ptr<const AggregationSpec>;
  using Finish = std::function<OperatorPtr(const Spec&, AggregationParts, Execution&)>;

  AggregatingStage(AggregationSpec spec, Finish finish)
      : spec_(std::make_shared<const AggregationSpec>(std::move(spec))),
        finish_(std::move(finish)) {}

  const Spec& spec() const { return spec_; }
  OperatorPtr finish(AggregationParts parts, Execution& execution) const {
    return finish_(spec_, std::move(parts), execution);
  }

 private:
  const Spec spec_;
  const Finish finish_;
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
