// The kind `role: NAME` (docs/guide/roles.md).
#pragma once

#include <string_view>

#include "services/auth/role.h"
#include "services/catalog/kind.h"

namespace lynxdb::catalog {

extern const Kind kRoleKind;

// Any bytes. Unknown keys are errors, so a limit that a later version adds is never ignored.
// Errors: kInvalidArgument.
Result<auth::Role> read_role(std::string_view text);

}  // namespace lynxdb::catalog
