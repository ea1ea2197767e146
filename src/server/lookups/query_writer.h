// Lets one request run outputlookup and collect. A route is read-only unless it passes this writer
// to QueryContext::allow_writes().
#pragma once

#include <memory>

#include "query/lookups/table_write.h"
#include "server/query/query_request.h"
#include "server/routes/routes.h"

namespace lynxdb::server {

// Null if `query`, which was parsed from `asked`, does not write. Otherwise `query` may be replaced
// (QueryDefinitions::vet()). The writer refuses GET, `X-Allow-Writes: false`, keys that may not
// write, and queries shaped by a text or steered by a table that someone with other rights stored.
// A browser, and a text or table without an author, need `X-Allow-Writes: true`. The writer may
// outlive the request. Making one waits for the metadata.
std::shared_ptr<lookups::Writer> make_query_writer(Api& api, const Request& request,
                                                   const QueryRequest& asked,
                                                   std::shared_ptr<const spl2::Query>& query);

// Whether the query would run if the client repeated it with `X-Allow-Writes: true`.
bool is_unconfirmed_write(const Error& error);

}  // namespace lynxdb::server
