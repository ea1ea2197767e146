// What a rule or a query was able to read, as JSON that is stored with its results. Only callers
// who can read all of that see the results. It lists limits rather than role names, so a later
// change to a role cannot reveal old results.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"
#include "services/auth/ownership.h"
#include "services/auth/role.h"

namespace lynxdb::auth {

// Only the indexes, sources, `where` and `hide` of the grants count.
std::string encode_reads(std::span<const Role> grants);
// Any bytes. Each grant can read, and has no name.
std::optional<std::vector<Role>> decode_reads(std::string_view reads);

// Whether `grants` show everything that `reads` does. Filters are compared as text, so the answer
// can be no for grants that happen to show the same. Empty `reads` hide nothing.
bool includes_reads(std::span<const Role> grants, std::string_view reads);

// What the rules of that audience and owner read now: the indexes in which their roles can both
// read and alert. Empty unless is_role_audience(). Errors: kForbidden, if nothing is left.
Result<std::string> rule_reads(std::string_view audience, const Ownership& owner,
                               const RoleSet& roles);

}  // namespace lynxdb::auth
