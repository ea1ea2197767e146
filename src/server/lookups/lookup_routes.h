// /api/v1/lookups (docs/guide/lookups.md).
#pragma once

#include "ingest/core/work_queue.h"
#include "server/routes/routes.h"

namespace lynxdb::server {

// `work` parses uploads and waits for the metadata.
void add_lookup_routes(Router& router, Api& api, ingest::WorkQueue& work);

}  // namespace lynxdb::server
