#include "services/auth/reads.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "data/event/json_writer.h"
#include "platform/base/json.h"
#include "services/auth/audience.h"
#include "services/auth/permission.h"

namespace lynxdb::auth {
namespace {

using GrantList = std::pair<std::string_view, std::vector<std::string> Role::*>;
constexpr GrantList kGrantLists[] = {
    {"indexes", &Role::indexes}, {"sources", &Role::sources}, {"hide", &Role::hide}};

bool read_grant_member(const base::Json& member, Role& grant) {
  for (const auto& [name, list] : kGrantLists) {
    if (member.name() != name) continue;
    grant.*list = member.texts();
    return member.is_array() && (grant.*list).size() == member.items().size();
  }
  grant.where = member.text();
  return member.name() == "where" && member.is_string();
}

// A filter on a field that `wider` hides would tell its holder which rows have the value.
bool shows_rows_of(const Role& wider, const Role& grant) {
  const auto is_hidden_there = [&](const std::string& field) {
    return std::ranges::count(grant.hide, field) > 0;
  };
  if (!wider.is_filtered()) return true;
  const bool has_same_sources = std::set(wider.sources.begin(), wider.sources.end()) ==
                                std::set(grant.sources.begin(), grant.sources.end());
  if (!wider.sources.empty() && !has_same_sources) return false;
  if (wider.where != grant.where && !wider.where.empty()) return false;
  return wider.hide.empty() || (wider.where == grant.where && has_same_sources &&
                                std::ranges::all_of(wider.hide, is_hidden_there));
}

// A `*` in one pattern can only be matched by a `*` in the other.
bool includes_grant(std::span<const Role> grants, const Role& grant) {
  const auto is_shown = [&](const std::string& pattern) {
    return std::ranges::any_of(grants, [&](const Role& wider) {
      return covers(wider.indexes, pattern) && shows_rows_of(wider, grant);
    });
  };
  return grant.indexes.empty() ? is_shown("*") : std::ranges::all_of(grant.indexes, is_shown);
}

// Patterns that only overlap, such as web-* and *-eu, have no common index here.
std::optional<Role> limited_to(Role grant, const Role& limit) {
  if (limit.indexes.empty()) return grant;
  std::set<std::string> common;
  for (const std::string& pattern : grant.indexes)
    if (covers(limit.indexes, pattern)) common.insert(pattern);
  for (const std::string& pattern : limit.indexes)
    if (covers(grant.indexes, pattern)) common.insert(pattern);
  if (common.empty()) return std::nullopt;
  grant.indexes.assign(common.begin(), common.end());
  return grant;
}

std::vector<RolePtr> roles_of_rules(std::string_view team, const Ownership& owner,
                                    const RoleSet& roles) {
  std::vector<RolePtr> found;
  if (owner.uses_team_roles) {
    for (const auto& [name, stored] : roles)
      if (stored.role != nullptr && !team.empty() && stored.role->team == team)
        found.push_back(stored.role);
    return found;
  }
  for (const std::string& name : owner.roles) {
    const auto stored = roles.find(name);
    const RolePtr role = stored == roles.end() ? nullptr : stored->second.role;
    if (role != nullptr && (team.empty() || role->team.empty() || role->team == team))
      found.push_back(role);
  }
  return found;
}

}  // namespace

std::string encode_reads(std::span<const Role> grants) {
  std::set<std::string> items;
  for (const Role& grant : grants) {
    event::JsonObject out;
    for (const auto& [name, list] : kGrantLists) {
      if ((grant.*list).empty()) continue;
      out.name(name).strings(grant.*list);
    }
    if (!grant.where.empty()) out.member("where", grant.where);
    items.insert(out.finish());
  }
  std::string text;
  event::JsonWriter out(text);
  out.begin_array();
  for (const std::string& item : items) out.raw(item);
  out.end_array();
  return text;
}

std::optional<std::vector<Role>> decode_reads(std::string_view reads) {
  const base::Json list(reads);
  if (!list.is_array()) return std::nullopt;
  std::vector<Role> grants;
  for (const base::Json& object : list.items()) {
    if (!object.is_object()) return std::nullopt;
    Role& grant = grants.emplace_back();
    grant.abilities = {Ability::kRead};
    for (const base::Json& member : object.members())
      if (!read_grant_member(member, grant)) return std::nullopt;
  }
  return grants;
}

bool includes_reads(std::span<const Role> grants, std::string_view reads) {
  if (reads.empty()) return true;
  const std::optional<std::vector<Role>> read = decode_reads(reads);
  return read && std::ranges::all_of(
                     *read, [&](const Role& grant) { return includes_grant(grants, grant); });
}

Result<std::string> rule_reads(std::string_view audience, const Ownership& owner,
                               const RoleSet& roles) {
  if (!is_role_audience(audience)) return std::string();
  const std::vector<RolePtr> held = roles_of_rules(team_of(audience), owner, roles);
  Role alerting;
  bool alerts_everywhere = owner.uses_team_roles;
  for (const RolePtr& role : held) {
    if (!role->can(Ability::kAlert)) continue;
    alerts_everywhere = alerts_everywhere || role->indexes.empty();
    std::ranges::copy(role->indexes, std::back_inserter(alerting.indexes));
  }
  std::vector<Role> grants;
  for (const RolePtr& role : held) {
    if (!role->can(Ability::kRead) || (!alerts_everywhere && alerting.indexes.empty())) continue;
    if (std::optional<Role> grant = limited_to(*role, alerts_everywhere ? Role() : alerting))
      grants.push_back(*std::move(grant));
  }
  if (!grants.empty()) return encode_reads(grants);
  return Error{ErrorCode::kForbidden,
               "the rule cannot read: none of its roles allows both read and alert in an index",
               "change the roles, or have a member who has both run `lynxdb definitions adopt`"};
}

}  // namespace lynxdb::auth
