// Warnings about the roles that a request saves.
#pragma once

#include <string>
#include <vector>

#include "server/http/message.h"
#include "services/catalog/edit.h"

namespace lynxdb::queries {
class QueryService;
}  // namespace lynxdb::queries

namespace lynxdb::server {

// See queries::RoleFieldCheck. Blocks.
std::vector<std::string> role_warnings(queries::QueryService& service, const Request& request,
                                       const catalog::Plan& plan);

}  // namespace lynxdb::server
