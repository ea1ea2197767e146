// POST /api/v1/cluster/flush, which a single server has too.
#pragma once

#include "ingest/core/work_queue.h"
#include "server/cluster/flush.h"
#include "server/http/router.h"

namespace lynxdb::server {

// Requests wait for their flush on `work`.
void add_flush_route(Router& router, const FlushAll& flush, ingest::WorkQueue& work);

}  // namespace lynxdb::server
