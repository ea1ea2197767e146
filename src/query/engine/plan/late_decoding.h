// Plans that spare a query the fields which its commands only pass on, or which a wildcard does
// not match.
#pragma once

#include <cstddef>
#include <optional>

#include "query/engine/plan/plan.h"

namespace lynxdb::query {

// Sets `scan.late` and `late_end`, if whole events pass through an operator, or through a filter
// that the store cannot apply.
void plan_late_fields(Plan& plan, const QueryOptions& options, const PlanContext& context);

// The place of a command with wildcards, such as `stats avg(took*)`, whose columns a scan of its
// own can find. The pipeline is then planned as if they had been named.
std::optional<std::size_t> command_to_survey(const spl2::Pipeline& pipeline,
                                             const std::vector<spl2::SourceName>& sources);
// What that scan must read.
FieldSet surveyed_fields(const spl2::DeferredCommand& command);

}  // namespace lynxdb::query
