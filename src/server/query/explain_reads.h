// The `reads` of GET /query/explain: what each scan of a query would read, and how to read less.
#pragma once

#include <vector>

#include "data/event/json_writer.h"
#include "query/engine/explain.h"
#include "services/queries/query_service.h"

namespace lynxdb::server {

// Writes the member `reads`. It takes a few seconds at most and never fails: a scan without an
// estimate has the reason in `unavailable`. A caller from whom rows or fields are hidden gets only
// what follows from the query's text. `caller` is null if keys are off.
// Returns whether some scan is expected to read nearly everything in its range.
bool write_reads(event::JsonWriter& out, queries::QueryService& service,
                 const queries::QueryContext& context, const auth::Caller* caller,
                 const std::vector<query::PipelineDescription>& plan);

}  // namespace lynxdb::server
