// The stored events as one caller may see them. Every scan of every query is opened here, whatever
// route, subsearch or CTE it comes from.
#pragma once

#include <memory>

#include "server/metrics/store_status.h"
#include "server/query/event_reader.h"
#include "services/auth/caller.h"

namespace lynxdb::server {

// An index that is named and not the caller's is kForbidden; patterns find only those that are.
// Events of other sources are not there. `caller` must outlive the view.
std::shared_ptr<QueryView> restricted_view(std::shared_ptr<QueryView> view,
                                           const auth::Caller& caller);

// The caller's indexes and their totals. Figures are not kept by source, so they are all zero for a
// caller who is bound to sources.
StoreStatus restricted_status(StoreStatus all, const auth::Caller& caller);

}  // namespace lynxdb::server
