// Who a key or person is, which teams they are in, and what they may do where: the sum of the key's
// scope and its roles. An immutable value. It knows nothing of requests or of observe mode, so it
// can also describe the author of something stored.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "consensus/metadata/api_key.h"
#include "platform/base/result.h"
#include "services/auth/permission.h"
#include "services/auth/role.h"

namespace lynxdb::auth {

class Rights {
 public:
  // Nobody: no identity, and no rights.
  Rights() = default;
  // A role that `roles` lacks or cannot read grants nothing. Either argument may be null.
  Rights(metadata::ApiKeyPtr key, const RoleSet* roles);

  // "key:ID", or "person:NAME", which is the same in all of a person's sessions. Empty for nobody.
  std::string identity() const;
  const metadata::ApiKeyPtr& key() const { return key_; }  // Null for nobody.
  std::string name() const { return key_ == nullptr ? "" : key_->name; }
  std::set<std::string> teams() const;
  // The scope, if there is one, then the roles by name.
  const std::vector<RolePtr>& grants() const { return grants_; }
  // The key's roles that grant nothing, each with the reason.
  const std::vector<std::pair<std::string, std::string>>& lost_roles() const { return lost_roles_; }
  // False if a scope and its bindings say everything.
  bool uses_roles() const;

  // In at least one index.
  bool can(Ability ability) const;
  bool can(Ability ability, std::string_view index) const;
  bool can_ingest(std::string_view index, std::string_view source) const;

  // At least some of the index; all its rows and fields; all of every index.
  bool reads(std::string_view index) const;
  bool reads_whole(std::string_view index) const;
  bool reads_everything() const;
  // Whether rows or fields may be hidden in an index that it reads.
  bool is_filtered() const;

  // Errors: kForbidden.
  Result<> check(Permission permission) const;
  // Whether that one of its grants gives the permission.
  bool allows(const Role& grant, Permission permission) const;
  // Whether a scope without bindings or a role without limits gives the permission.
  bool has_unrestricted(Permission permission) const;
  // Whether it may see, define and delete that role: one of its own must include it. `role` is
  // null if it is unreadable.
  bool may_manage(const Role* role) const;

  // Compares what they grant, not who holds them.
  bool grants_same(const Rights& other) const;

 private:
  bool roles_allow(Permission permission) const;

  metadata::ApiKeyPtr key_;
  std::vector<RolePtr> grants_;
  std::vector<std::pair<std::string, std::string>> lost_roles_;
};

}  // namespace lynxdb::auth
