// What becomes of alert rules when their author's key is revoked.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "services/auth/rights.h"

namespace lynxdb::catalog {

// The groups that this key or person (Rights::identity()) saved last.
std::vector<metadata::RecordPtr> rule_groups_by(const metadata::Records& records,
                                                std::string_view author_id);

// Both block, and can be repeated after a failure. Errors: kUnavailable, kConflict.
Result<> pause_rules(metadata::MetadataStore& store, std::string_view author_id);
// The rules keep the roles that they read with. Also kInvalidArgument, before anything changes, if
// `successor` may not change them all.
Result<> reassign_rules(metadata::MetadataStore& store, std::string_view author_id,
                        const auth::Rights& successor);

}  // namespace lynxdb::catalog
