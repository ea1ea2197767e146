// What becomes of alert rules and scheduled searches when their author's key is revoked,
// or their author leaves a group.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "services/auth/authority.h"
#include "services/auth/rights.h"

namespace lynxdb::catalog {

// The groups of rules and the scheduled searches that this key or person (Rights::identity()) saved
// last.
std::vector<metadata::RecordPtr> rule_groups_by(const metadata::Records& records,
                                                std::string_view author_id);
// Whether the person saved one of these while in a group that is not among `groups`.
bool has_outdated_author(const metadata::Records& records, const std::string& person,
                         std::span<const std::string> groups);

// Whether these rules or this scheduled search do not run because of their author. A person's
// lost rights are not in the record. `group_entries`: those of auth.groups.
bool is_paused_by_author(const metadata::Records& records, const metadata::Record& record,
                         std::span<const std::string> group_entries);

// These block, and can be repeated after a failure. Errors: kUnavailable, kConflict.
Result<> pause_rules(metadata::MetadataStore& store, std::string_view author_id);
// Authority::follow_groups(), and takes the groups that they left from their rules and searches.
Result<> follow_groups(auth::Authority& authority, const std::string& person,
                       std::span<const std::string> groups);
// The rules keep the roles that they read with. Also kInvalidArgument, before anything changes, if
// `successor` may not change them all.
Result<> reassign_rules(metadata::MetadataStore& store, std::string_view author_id,
                        const auth::Rights& successor);

}  // namespace lynxdb::catalog
