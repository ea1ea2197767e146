// eventstats: each row gets the aggregates of its group. Rows are put aside while their groups are
// computed, then completed. Several workers may take part in either step.
#pragma once

#include "query/execution/execution.h"
#include "query/execution/operator.h"
#include "query/groups/compile_context.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

struct EventstatsSteps {
  // Takes all rows and gives none. Their order is that of the calls.
  TransformPtr keep;
  // The completed rows in that order, once `keep` has had the last one.
  SourcePtr rows;
};

Result<EventstatsSteps> make_eventstats_steps(const spl2::EventstatsCommand& command,
                                              const CompileContext& context, Execution& execution);

}  // namespace lynxdb::query
