// Advice where the first events show that a query misreads their values: `12ms` is no number, to
// an expression `ERROR` is not "error", and `app.log` is not the source `logs/app.log`.
#pragma once

#include "query/execution/execution.h"
#include "query/execution/operator.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// Lets all events through. Null: the pipeline has nothing to look out for.
TransformPtr watch_misread_values(const spl2::Pipeline& pipeline, Hints& hints);

// Of a search whose `earliest` is not before its `latest`.
void hint_at_reversed_range(const spl2::Command& command, std::int64_t now_ns, Hints& hints);

}  // namespace lynxdb::query
