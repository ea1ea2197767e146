// What a store may do in the pipeline's place: apply the filters that it begins with for good, and
// leave out the rows that `head`, or `sort` and `head`, would drop, or that `min` and `max` ignore.
#pragma once

#include <cstdint>

#include "query/engine/plan/plan.h"
#include "query/execution/operator.h"

namespace lynxdb::query {

// Fills in `whole_filters`, `only_filtered_by`, `limit` and `extremes` of plan.scan, for events
// that come newest first. `needed`: as make_plan.
void plan_store_shortcuts(Plan& plan, const FieldSet& needed, std::int64_t now_ns);

// `filter`, for batches without kFilteredField. The last of the whole filters takes that field out.
TransformPtr unless_filtered(TransformPtr filter, bool is_last);

}  // namespace lynxdb::query
