// The table in which feature levels 5 to 10 keep saved searches, and its migration to records. At
// level 10, the table changes in the same command as records
// (docs/decisions/054-saved-searches.md).
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "consensus/metadata/command.h"

namespace lynxdb::metadata {

// What the table of searches has no room for: a revision, `from_apply`, and the text as it was
// written, if any. The record has the search's audience, and its id as the name. A search need not
// have one, and a SaveSearch or DeleteSearch that comes alone removes it.
inline constexpr std::string_view kSearchTextKind = "_search";

// Carries a SaveSearch or DeleteSearch of the search `id` inside a ChangeRecords.
RecordChange carried_search_command(std::string id, const Command& command);

// For the state machine: applies the carried commands in order. Errors: kConflict.
Result<> apply_carried_searches(State& state, std::span<const RecordChange> changes);

// The record that a search of the table becomes.
RecordPtr search_as_record(const Records& records, const SavedSearch& search);

// For the state machine, after each command: from level 11 on, empties the table into records.
void migrate_searches(State& state);

}  // namespace lynxdb::metadata
