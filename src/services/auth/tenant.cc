#include "services/auth/tenant.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "data/event/json_writer.h"
#include "services/auth/access.h"
#include "services/auth/audience.h"
#include "services/auth/caller.h"
#include "services/auth/permission.h"

namespace lynxdb::auth {
namespace {

// Roles that cannot read have no audience, but shippers must not all share one tenant.
std::string tenant_of_shipper(const Rights& rights) {
  event::JsonObject out;
  out.name("roles").begin_array();
  for (const RolePtr& grant : rights.grants()) {
    if (grant->is_unrestricted()) return "";
    out.string(grant->name);
  }
  out.end_array();
  return out.finish();
}

}  // namespace

std::string tenant_of(const WorkSource& source) {
  const Caller* const caller = source.caller;
  if (caller == nullptr) {
    const std::string_view team = team_of(source.rule_audience);
    return std::string(team.empty() ? source.rule_audience : team);
  }
  const Rights& rights = caller->rights();
  if (caller->only_observes() || (!rights.uses_roles() && !caller->is_bound())) return "";
  if (const std::set<std::string> teams = rights.teams(); !teams.empty()) return *teams.begin();
  const Access access(caller);
  return access.audiences.empty() ? tenant_of_shipper(rights) : access.audiences.front();
}

std::shared_ptr<const ingest::IndexOwner> index_owner_of(const Caller* caller) {
  ingest::IndexOwner owner{.tenant = tenant_of({.caller = caller})};
  if (owner.tenant.empty()) return nullptr;
  const auto ingests_anywhere = [](const RolePtr& grant) {
    return grant->can(Ability::kIngest) && grant->indexes.empty();
  };
  if (std::ranges::none_of(caller->rights().grants(), ingests_anywhere))
    owner.is_bound_to = [rights = caller->rights()](std::string_view index) {
      return rights.can(Ability::kIngest, index);
    };
  return std::make_shared<const ingest::IndexOwner>(std::move(owner));
}

}  // namespace lynxdb::auth
