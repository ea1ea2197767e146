// From feature level 10 on, saved searches can change in the same command as records, which is what
// lets the catalog treat them as definitions (docs/decisions/054-saved-searches.md).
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

}  // namespace lynxdb::metadata
