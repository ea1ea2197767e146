// GET /auth/explain: what a key or person may do, and through which role.
#pragma once

#include <string>

#include "platform/base/result.h"
#include "server/auth/gate.h"
#include "server/http/message.h"

namespace lynxdb::queries {
class QueryService;
}  // namespace lynxdb::queries

namespace lynxdb::server {

// `request` must have a caller. Gives a JSON object with one row for each grant. Blocks.
// Errors: kForbidden, kNotFound, kInvalidArgument.
Result<std::string> explain_rights(Gate& gate, queries::QueryService& service,
                                   const Request& request);

}  // namespace lynxdb::server
