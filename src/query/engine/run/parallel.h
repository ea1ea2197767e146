// The parallel part of a pipeline: workers pull batches from a source, apply the transforms, and
// either hand rows on in source order or feed partial aggregations.
#pragma once

#include <memory>
#include <vector>

#include "query/engine/stages/stage.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"
#include "query/groups/remote_groups.h"

namespace lynxdb::query {

// Rows in source order. Holds at most a few batches per worker: a worker that runs ahead waits for
// the reader. With execution.threads == 1 everything runs in the caller's thread; so does the
// first batch for who `wants_few` rows, and may need no other.
OperatorPtr make_parallel_scan(SourcePtr source, std::vector<TransformPtr> transforms,
                               Execution& execution, bool wants_few = false);

// Reads `first` to its end, and then gives the rows of `second`.
OperatorPtr make_after(OperatorPtr first, OperatorPtr second);

// Consumes the whole source, one partial aggregation per worker.
Result<AggregationParts> aggregate_rows(Source& source, const std::vector<TransformPtr>& transforms,
                                        const std::shared_ptr<const AggregationSpec>& spec,
                                        Execution& execution);
// The same, and what the source had made of its rows elsewhere, when it is pulled; gives the
// stage's rows. `remote`: of the source, or null.
OperatorPtr make_parallel_aggregation(SourcePtr source, std::vector<TransformPtr> transforms,
                                      StagePtr stage, Execution& execution,
                                      RemoteGroups* remote = nullptr);

// The same over rows that come from an operator, in the caller's thread.
OperatorPtr make_aggregation(OperatorPtr input, StagePtr stage, Execution& execution);

}  // namespace lynxdb::query
