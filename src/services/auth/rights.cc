#include "services/auth/rights.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "services/auth/person.h"

namespace lynxdb::auth {
namespace {

RolePtr scope_grant(const metadata::ApiKey& key) {
  using enum Ability;
  Role grant{.indexes = key.indexes, .sources = key.sources};
  for (const auto& [ability, permission] :
       {std::pair(kRead, Permission::kQuery), std::pair(kIngest, Permission::kIngest),
        std::pair(kEdit, Permission::kEdit), std::pair(kAlert, Permission::kAlerts),
        std::pair(kDelete, Permission::kDelete), std::pair(kAdmin, Permission::kRoles)})
    if (scope_allows(key, permission)) grant.abilities.insert(ability);
  return std::make_shared<const Role>(std::move(grant));
}

// The grant of a scope is left out: scope_allows() draws finer lines than abilities do.
bool role_allows(const Role& role, Permission permission) {
  if (role.name.empty() || permission == Permission::kKeys) return false;
  const PermissionRule& rule = rule_of(permission);
  if (rule.is_by_index) return role.can(rule.ability);
  return role.is_unrestricted() && (role.can(rule.ability) || role.can(Ability::kAdmin));
}

std::string role_remedy(Permission permission) {
  const PermissionRule& rule = rule_of(permission);
  return fmt::format("it needs a role with `can: [{}]`{}",
                     kAbilityNames[static_cast<std::size_t>(rule.ability)],
                     rule.is_by_index ? "" : " and no indexes, where or hide");
}

// The team's prefix keeps a delegate from taking over a name that other keys or stored definitions
// still refer to. A `*` in the role's pattern can only be matched by a `*` in the delegate's.
bool includes_role(const Role& delegate, const Role& role) {
  const auto is_covered = [&](const std::string& index) { return covers(delegate.indexes, index); };
  return !delegate.team.empty() && role.team == delegate.team &&
         role.name.starts_with(delegate.team + '.') && !role.indexes.empty() &&
         std::ranges::all_of(role.indexes, is_covered);
}

}  // namespace

Rights::Rights(metadata::ApiKeyPtr key, const RoleSet* roles) : key_(std::move(key)) {
  if (key_ == nullptr) return;
  if (key_->scope != metadata::KeyScope::kNone) grants_.push_back(scope_grant(*key_));
  if (!uses_roles()) return;
  const RoleSet none;
  const RoleSet& all = roles == nullptr ? none : *roles;
  std::set<std::string> names(key_->roles.begin(), key_->roles.end());
  if (!key_->groups.empty())
    for (const auto& [name, stored] : all)
      if (stored.role != nullptr && std::ranges::find_first_of(stored.role->groups, key_->groups) !=
                                        stored.role->groups.end())
        names.insert(name);
  for (const std::string& name : names) {
    const auto found = all.find(name);
    if (found == all.end())
      lost_roles_.emplace_back(name, "it is not defined");
    else if (found->second.role == nullptr)
      lost_roles_.emplace_back(name, "it cannot be read: " + found->second.problem);
    else
      grants_.push_back(found->second.role);
  }
}

std::string Rights::identity() const {
  if (key_ == nullptr) return "";
  return is_person(*key_) ? "person:" + key_->name : "key:" + key_->id;
}

std::set<std::string> Rights::teams() const {
  std::set<std::string> teams;
  for (const RolePtr& grant : grants_)
    if (!grant->team.empty()) teams.insert(grant->team);
  return teams;
}

bool Rights::uses_roles() const { return key_ != nullptr && key_->uses_roles(); }

bool Rights::can(Ability ability) const {
  return std::ranges::any_of(grants_, [&](const RolePtr& grant) { return grant->can(ability); });
}

bool Rights::can(Ability ability, std::string_view index) const {
  return std::ranges::any_of(grants_, [&](const RolePtr& grant) {
    return grant->can(ability) && covers(grant->indexes, index);
  });
}

bool Rights::can_ingest(std::string_view index, std::string_view source) const {
  return std::ranges::any_of(grants_, [&](const RolePtr& grant) {
    return grant->can(Ability::kIngest) && covers(grant->indexes, index) &&
           covers(grant->sources, source);
  });
}

bool Rights::reads(std::string_view index) const { return can(Ability::kRead, index); }

bool Rights::reads_whole(std::string_view index) const {
  return std::ranges::any_of(grants_, [&](const RolePtr& grant) {
    return grant->can(Ability::kRead) && !grant->is_filtered() && covers(grant->indexes, index);
  });
}

bool Rights::reads_everything() const {
  return std::ranges::any_of(grants_, [](const RolePtr& grant) {
    return grant->can(Ability::kRead) && grant->is_unrestricted();
  });
}

bool Rights::is_filtered() const {
  return !reads_everything() && std::ranges::any_of(grants_, [](const RolePtr& grant) {
    return grant->can(Ability::kRead) && grant->is_filtered();
  });
}

bool Rights::allows(const Role& grant, Permission permission) const {
  return grant.name.empty() ? scope_allows(*key_, permission) : role_allows(grant, permission);
}

bool Rights::roles_allow(Permission permission) const {
  return std::ranges::any_of(grants_,
                             [&](const RolePtr& grant) { return role_allows(*grant, permission); });
}

Result<> Rights::check(Permission permission) const {
  if (key_ == nullptr) return Error{ErrorCode::kForbidden, "the request has no valid API key"};
  if (!uses_roles() || permission == Permission::kKeys) return check_permission(*key_, permission);
  if (scope_allows(*key_, permission) || roles_allow(permission)) return {};
  std::string why = "none of its roles allows that";
  if (!lost_roles_.empty())
    why += fmt::format("; the role '{}' grants nothing because {}", lost_roles_.front().first,
                       lost_roles_.front().second);
  return Error{ErrorCode::kForbidden,
               fmt::format("the {} '{}' may not {}: {}", kind_of(*key_), key_->name,
                           activity_of(permission), why),
               role_remedy(permission) + "; see `lynxdb keys explain`"};
}

bool Rights::has_unrestricted(Permission permission) const {
  if (key_ == nullptr) return false;
  return (!key_->is_bound() && scope_allows(*key_, permission)) ||
         std::ranges::any_of(grants_, [&](const RolePtr& grant) {
           return grant->is_unrestricted() && role_allows(*grant, permission);
         });
}

bool Rights::may_manage(const Role* role) const {
  return std::ranges::any_of(grants_, [&](const RolePtr& grant) {
    return grant->can(Ability::kAdmin) &&
           (grant->is_unrestricted() || (role != nullptr && includes_role(*grant, *role)));
  });
}

bool Rights::grants_same(const Rights& other) const {
  return std::ranges::equal(grants_, other.grants_,
                            [](const RolePtr& a, const RolePtr& b) { return *a == *b; });
}

}  // namespace lynxdb::auth
