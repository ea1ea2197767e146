// The parameters `team` and `audience`, by which a request chooses among the caller's audiences.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "platform/base/result.h"
#include "server/http/message.h"
#include "services/auth/access.h"

namespace lynxdb::server {

// Nullopt if the request names none. It may not be one of the caller's. Errors: kInvalidArgument.
Result<std::optional<std::string>> named_audience(const Request& request);

// kForbidden, for an audience that the caller does not belong to.
Error foreign_audience(const auth::Visibility& caller, std::string_view audience);

// For something that was not found where the request looked. `what` names it, and `owners` are the
// audiences that have one of that name. Errors: kNotFound, if the caller sees a team among them.
Result<> point_to_team(const auth::Visibility& caller, std::string_view what,
                       const std::set<std::string>& owners);

// A refusal is audited. Errors: kForbidden.
Result<> require_change_in(const Request& request, const auth::Access& access,
                           const std::string& audience, auth::Permission permission);

}  // namespace lynxdb::server
