// POST /api/v1/cluster/share-store: accepts that the object store holds another cluster's data.
#pragma once

#include <functional>

#include "platform/base/result.h"
#include "platform/base/thread_pool.h"
#include "server/http/router.h"

namespace lynxdb::server {

// `accept` runs on `work`, and returns whether there was anything to accept. It may be empty.
void add_share_store_route(Router& router, const std::function<Result<bool>()>& accept,
                           base::ThreadPool& work);

}  // namespace lynxdb::server
