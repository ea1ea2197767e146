// `FROM _usage`: the nodes' usage counts as events. They are not in the store, so no pattern of
// indexes finds them, and they count as no one's events, segments or bytes.
#pragma once

#include <memory>

#include "server/query/event_reader.h"
#include "server/usage/usage_service.h"

namespace lynxdb::server {

// `view` with that index added. `service` must outlive it.
std::shared_ptr<QueryView> with_usage_index(std::shared_ptr<QueryView> view,
                                            const UsageService& service);

}  // namespace lynxdb::server
