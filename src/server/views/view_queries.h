// Carries out materialize, views and dropview for the query routes.
#pragma once

#include <memory>

#include "query/lookups/table_write.h"
#include "server/query/query_request.h"
#include "server/routes/routes.h"

namespace lynxdb::server {

// If `query` has one of these commands, it becomes a query that yields the command's answer.
// `writer` is that of make_query_writer(), and must approve a change. Blocks on the metadata.
// Errors: those of the writer and of view_changes.h.
Result<> run_view_command(Api& api, const Request& request, const QueryRequest& asked,
                          queries::QueryContext& context, lookups::Writer* writer,
                          std::shared_ptr<const spl2::Query>& query);

// Gives the result of materialize, as queries::page_json() wrote it, the type `view_created`.
void set_view_result_type(const spl2::Query& query, std::string& json);

}  // namespace lynxdb::server
