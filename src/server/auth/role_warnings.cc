#include "server/auth/role_warnings.h"

#include <fmt/format.h>

#include "services/auth/caller.h"
#include "services/catalog/kinds/role.h"
#include "services/queries/role_fields.h"

namespace lynxdb::server {

std::vector<std::string> role_warnings(queries::QueryService& service, const Request& request,
                                       const catalog::Plan& plan) {
  queries::RoleFieldCheck fields(service,
                                 request.caller == nullptr ? nullptr : &request.caller->rights());
  std::vector<std::string> warnings;
  bool saves_role = false;
  for (const catalog::Change& change : plan.changes) {
    if (change.kind->name != auth::kRoleKindName ||
        change.action == catalog::Change::Action::kDelete)
      continue;
    const Result<auth::Role> role = catalog::read_role(change.text);
    if (!role) continue;
    saves_role = true;
    for (const std::string& warning : fields.warnings(*role))
      warnings.push_back(fmt::format("role '{}': {}", change.name, warning));
  }
  if (saves_role && (request.caller == nullptr || request.caller->only_observes()))
    warnings.push_back(
        fmt::format("roles restrict nothing, because this server does not enforce keys; set {}",
                    request.caller == nullptr ? "auth.enabled: true" : "auth.mode: enforce"));
  return warnings;
}

}  // namespace lynxdb::server
