// The field `tenant` of a request's events.
#pragma once

#include <string_view>

#include "data/event/event_batch.h"

namespace lynxdb::ingest {

// Gives all rows this tenant. Another value that a row had becomes `line.tenant`.
void set_tenant(std::string_view tenant, event::EventBatch& batch);

}  // namespace lynxdb::ingest
