// Explains changes to roles: who loses what by a deletion, and why a change is refused.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "services/auth/rights.h"
#include "services/catalog/kind.h"

namespace lynxdb::catalog {

// Sentences about the roles that the proposal deletes. Only unrestricted administrators are told
// the names of keys.
std::vector<std::string> deleted_role_notes(const Proposal& proposal);

// What to change in the role `text` so that `rights` may define it. Empty if they already may.
std::string role_limit_remedy(const auth::Rights& rights, std::string_view text);

}  // namespace lynxdb::catalog
