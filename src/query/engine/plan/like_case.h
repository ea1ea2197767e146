// `lower(x) LIKE "a%"` asks what `x ILIKE "a%"` does, which segments answer without making any
// text.
#pragma once

#include "query/engine/plan/rewrite.h"

namespace lynxdb::query {

// Rewrites the filters at the front. Only for pipelines that read events: in the rows of another
// one, `lower(x)` may be the name of a column.
void ignore_case_instead_of_changing_it(PlannedCommands& commands);

}  // namespace lynxdb::query
