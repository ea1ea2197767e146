#include "services/auth/role.h"

#include <utility>

namespace lynxdb::auth {

RoleSet read_roles(const metadata::Records& records, const RoleCache::Parser& parse,
                   const RoleSet& known) {
  RoleSet roles;
  for (const metadata::RecordPtr& record : records.list(kRoleKindName)) {
    if (!record->audience.empty()) continue;
    StoredRole& stored = roles[record->name];
    const auto earlier = known.find(record->name);
    if (earlier != known.end() && earlier->second.revision == record->revision) {
      stored = earlier->second;
      continue;
    }
    stored.revision = record->revision;
    if (Result<Role> role = parse(record->body))
      stored.role = std::make_shared<const Role>(*std::move(role));
    else
      stored.problem = role.error().message;
  }
  return roles;
}

RoleSetPtr RoleCache::current() const {
  const base::MutexLock lock(mutex_);
  const metadata::StatePtr state = metadata_.state();
  const std::uint64_t revision = state->records.revision(kRoleKindName);
  if (revision == revision_ || !parse_) return roles_;
  revision_ = revision;
  roles_ = std::make_shared<const RoleSet>(read_roles(state->records, parse_, *roles_));
  return roles_;
}

}  // namespace lynxdb::auth
