// Which stored definition a name refers to, for a caller who may belong to several audiences and
// can read what others have shared.
#pragma once

#include <span>
#include <string_view>

#include "consensus/metadata/records.h"
#include "platform/base/result.h"
#include "services/auth/access.h"

namespace lynxdb::catalog {

bool is_shared(const metadata::Record& record);

// Among definitions of one kind. Null if there is none.
metadata::RecordPtr find_visible(std::span<const metadata::RecordPtr> records,
                                 std::string_view name, const auth::Visibility& visibility);

// Whether `audience` can share something. `is_taken`: another audience shares the same name, which
// only unrestricted callers may override. Errors: kForbidden, kConflict.
Result<> check_sharing(std::string_view audience, bool is_taken);

// That a role has this team, so that a mistyped name hides nothing. Errors: kNotFound.
Result<> check_team_exists(const metadata::Records& records, std::string_view audience);

}  // namespace lynxdb::catalog
