// Lets one request run outputlookup and collect. A route is read-only unless it passes this writer
// to QueryContext::allow_writes().
#pragma once

#include <memory>

#include "query/lookups/table_write.h"
#include "server/routes/routes.h"

namespace lynxdb::server {

// It refuses GET, `X-Allow-Writes: false`, a browser without `X-Allow-Writes: true`, and keys that
// may not ingest. It may outlive the request.
std::shared_ptr<lookups::Writer> make_query_writer(Api& api, const Request& request);

// Whether the query would run if the browser repeated it with `X-Allow-Writes: true`.
bool is_unconfirmed_write(const Error& error);

}  // namespace lynxdb::server
