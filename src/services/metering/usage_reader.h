// `FROM _usage`: the nodes' usage counts as events. They are not in the store, so no pattern of
// indexes finds them, and they count as no one's events, segments or bytes.
#pragma once

#include <memory>

#include "services/metering/usage_service.h"
#include "services/queries/event_reader.h"

namespace lynxdb::metering {

// `view` with that index added. `service` must outlive it.
std::shared_ptr<queries::QueryView> with_usage_index(std::shared_ptr<queries::QueryView> view,
                                                     const UsageService& service);

}  // namespace lynxdb::metering
