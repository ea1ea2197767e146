// The stored events as one caller may see them. Every scan of every query is opened here, whatever
// route, subsearch or CTE it comes from.
#pragma once

#include <memory>
#include <string>

#include "services/auth/caller.h"
#include "services/queries/event_reader.h"

namespace lynxdb::queries {

// An index that is named and not the caller's is kForbidden; patterns find only those that are.
// Events of other sources, and the rows and values that its roles hide, are not there. `caller`
// must outlive the view. With `is_audited`, the indexes that are opened go into its audit record.
std::shared_ptr<QueryView> restricted_view(std::shared_ptr<QueryView> view,
                                           const auth::Caller& caller, bool is_audited = true);

// A text that is equal only for callers who see the same events and fields. Null sees everything.
std::string visibility_of(const auth::Caller* caller);

}  // namespace lynxdb::queries
