// The changes to a view's record that need no I/O: starting and replacing versions, and deciding
// which deletes each version must be corrected for (docs/decisions/046-views.md).
#pragma once

#include <set>
#include <string>
#include <vector>

#include "consensus/metadata/deletes.h"
#include "consensus/metadata/views.h"

namespace lynxdb::materializer {

// Makes the transitions that are due. Returns what else must still hold when they are committed.
// `is_stuck`: the view's error is an event that is too costly to search.
Result<std::vector<metadata::RecordChange>> make_transitions(const metadata::State& state,
                                                             metadata::View& view, bool is_stuck);

// Those of the deletes that still hide events.
std::vector<metadata::DeleteFilter> filters_of(const metadata::State& state,
                                               const std::set<std::string>& ids);

}  // namespace lynxdb::materializer
