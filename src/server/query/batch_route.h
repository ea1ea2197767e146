// POST /query/batch: several queries over one snapshot, streamed as they finish.
#pragma once

#include "data/event/json_writer.h"
#include "server/routes/routes.h"
#include "services/queries/query_result.h"

namespace lynxdb::server {

void add_batch_route(Router& router, Api& api);

// The members `panel_type`, `data` and `drill` of a result. `interval`: of a timechart, or empty.
// Errors: kOutOfBudget.
Result<> write_panel_result(event::JsonWriter& out, const spl2::Query& query,
                            query::ResultType type, const queries::RowPage& page,
                            std::string_view interval);

}  // namespace lynxdb::server
