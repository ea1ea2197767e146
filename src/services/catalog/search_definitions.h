// Saved searches stay in their own table of the metadata. From feature level 10 on, this presents
// them as definitions, and turns changes of those into changes of the table
// (docs/decisions/054-saved-searches.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "services/catalog/edit.h"

namespace lynxdb::catalog {

// As Records::list() and Records::find(), for saved searches too.
std::vector<metadata::RecordPtr> stored_definitions(const metadata::State& state,
                                                    std::string_view kind);
metadata::RecordPtr find_definition(const metadata::State& state, std::string_view kind,
                                    std::string_view name, std::string_view audience);

// Marks a search as saved now. One without an id is new, and gets one.
void stamp_search(metadata::SavedSearch& search, std::int64_t now_ns);

// Appends the plan's changes of saved searches to `records`, which holds all its others, and warns
// of queries that do not parse.
// Errors: kUnavailable (below level 10), kConflict (no room), and those of Edit::check_write.
Result<> add_search_changes(const metadata::State& state, const Edit& request, Plan& plan,
                            std::int64_t now_ns, std::vector<metadata::RecordChange>& records);

// Creates, updates or deletes one search whatever its revision, at any level that has searches.
// From level 10 on, keeps the text that it replaces. Errors: those of MetadataStore::propose().
Result<metadata::StatePtr> propose_search(metadata::MetadataStore& store,
                                          const metadata::SavedSearch& search,
                                          Change::Action action);

}  // namespace lynxdb::catalog
