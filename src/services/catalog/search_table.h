// While the feature level is 10, saved searches must stay in the table that release 0.11.0 reads.
// This shows that table as records and stores changes of those in it, so that nothing else needs
// to know the level. It can go once the floor is 11 (docs/decisions/054-saved-searches.md).
#pragma once

#include <string_view>
#include <vector>

#include "consensus/metadata/state.h"

namespace lynxdb::catalog {

// As Records::list() and Records::find().
std::vector<metadata::RecordPtr> stored_definitions(const metadata::State& state,
                                                    std::string_view kind);
metadata::RecordPtr find_definition(const metadata::State& state, std::string_view kind,
                                    std::string_view name, std::string_view audience);

// What to commit for changes that were planned on `state`. The commit fails if one of their
// searches, or the level, has changed since. Errors: those of read_search().
Result<std::vector<metadata::RecordChange>> in_stored_form(
    const metadata::State& state, std::vector<metadata::RecordChange> changes);

}  // namespace lynxdb::catalog
