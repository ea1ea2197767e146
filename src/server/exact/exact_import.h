// Stores the lines of an exact export, except for events that are already stored.
//
// Those are found by a query, because deduplication ids would not do: they expire, a large import
// evicts its own, the original events have none, and they outlive a dropped index. Ids only
// decide between imports that find the same event missing at the same time.
#pragma once

#include "ingest/core/lines.h"
#include "server/routes/routes.h"

namespace lynxdb::server {

// Calls `done` on any thread, or responds with an error itself.
void import_exact_events(Api& api, const ExchangePtr& exchange, ingest::LinesDone done);

}  // namespace lynxdb::server
