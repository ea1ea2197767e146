// Changes to indexes, and the retention part of the server's status.
#pragma once

#include <vector>

#include "data/event/json_writer.h"
#include "platform/base/thread_pool.h"
#include "server/routes/routes.h"

namespace lynxdb::server {

// What previews of deletions count besides the segments. The entries have no size yet.
std::vector<metadata::SegmentEntry> unflushed_entries(const StoreStatus& store);

// `work` runs requests that wait for a flush or the metadata.
void add_index_routes(Router& router, Api& api, base::ThreadPool& work);

// Members of `retention` in /status.
void write_retention(event::JsonWriter& out, const Api& api, const StoreStatus& store);

}  // namespace lynxdb::server
