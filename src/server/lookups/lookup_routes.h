// /api/v1/lookups (docs/guide/lookups.md).
#pragma once

#include "platform/base/thread_pool.h"
#include "server/routes/routes.h"

namespace lynxdb::server {

// `work` parses uploads and waits for the metadata.
void add_lookup_routes(Router& router, Api& api, base::ThreadPool& work);

}  // namespace lynxdb::server
