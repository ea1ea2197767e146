#include "services/auth/access.h"

#include <absl/strings/str_split.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "data/event/json_writer.h"
#include "services/auth/audience.h"
#include "services/auth/caller.h"
#include "services/auth/reads.h"
#include "services/auth/token.h"

namespace lynxdb::auth {
namespace {

constexpr std::string_view kAdministratorMark = "admin";
constexpr std::size_t kRightsMarkBytes = 16;

void write_sorted(event::JsonWriter& out, std::string_view name,
                  const std::vector<std::string>& items) {
  out.name(name).strings(std::set(items.begin(), items.end()));
}

std::string audience_of_scope(const Role& scope) {
  if (scope.is_unrestricted()) return "";
  event::JsonObject out;
  write_sorted(out, "indexes", scope.indexes);
  write_sorted(out, "sources", scope.sources);
  return out.finish();
}

std::vector<std::string> names_for_rules(const std::vector<RolePtr>& roles) {
  std::vector<std::string> names;
  for (const RolePtr& role : roles)
    if (role->can(Ability::kRead) || role->can(Ability::kAlert)) names.push_back(role->name);
  return names;
}

std::string audience_of_roles(const std::vector<RolePtr>& roles) {
  event::JsonObject out;
  write_sorted(out, "roles", names_for_rules(roles));
  return out.finish();
}

std::vector<RolePtr> roles_with(const Rights& rights, const auto& is_wanted) {
  std::vector<RolePtr> roles;
  std::ranges::copy_if(rights.grants(), std::back_inserter(roles), [&](const RolePtr& grant) {
    return !grant->name.empty() && is_wanted(*grant);
  });
  return roles;
}

// Such a role has no things of its own to protect, and adds its abilities to its holder's teams.
bool adds_to_teams(const Role& role) {
  return role.team.empty() && (role.is_unrestricted() || !role.can(Ability::kRead));
}

}  // namespace

bool Visibility::belongs_to(std::string_view audience) const {
  return std::ranges::count(audiences, audience) > 0;
}

bool Visibility::sees_results(std::string_view reads) const {
  return sees_all || includes_reads(grants, reads);
}

std::optional<std::size_t> Visibility::rank(std::string_view audience, bool is_shared) const {
  const auto own = std::ranges::find(audiences, audience);
  if (own != audiences.end()) return static_cast<std::size_t>(own - audiences.begin());
  if (!is_shared || audiences.empty() || (!audience.empty() && !takes_from_teams))
    return std::nullopt;
  return audiences.size() + (audience.empty() ? 0 : 1);
}

std::string Visibility::encode() const {
  if (sees_all) return "";
  if (audiences.size() == 1 && !is_role_audience(audiences.front())) return audiences.front();
  std::string text = encode_reads(grants);
  for (const std::string& audience : audiences) text += "\n" + audience;
  return text;
}

Visibility Visibility::decode(std::string_view text) {
  if (text.empty()) return unrestricted();
  if (!text.starts_with('[')) return {.audiences = {std::string(text)}};
  const std::vector<std::string> lines = absl::StrSplit(std::string(text), '\n');
  return {.audiences = {lines.begin() + 1, lines.end()},
          .grants = decode_reads(lines.front()).value_or(std::vector<Role>())};
}

Access::Access(const Caller* caller) {
  if (caller != nullptr) rights_ = caller->rights();
  allows_all_ = caller == nullptr || caller->only_observes();
  if (allows_all_) {
    sees_all = true;
    join("", {});
    return;
  }
  if (caller->only_audits()) return;
  join_audiences();
  if (caller->rule_audience().empty()) return;
  join(caller->rule_audience(), {});
  const auto own = std::ranges::find(audiences, caller->rule_audience()) - audiences.begin();
  through_ = {through_[static_cast<std::size_t>(own)]};
  audiences = {caller->rule_audience()};
}

Access::Access(Rights rights) : rights_(std::move(rights)) { join_audiences(); }

void Access::join(std::string audience, std::vector<RolePtr> through) {
  if (belongs_to(audience)) return;
  audiences.push_back(std::move(audience));
  through_.push_back(std::move(through));
}

void Access::join_audiences() {
  for (const RolePtr& grant : rights_.grants()) {
    if (grant->can(Ability::kRead)) grants.push_back(*grant);
    if (grant->name.empty() && (grant->can(Ability::kRead) || !rights_.uses_roles()))
      join(audience_of_scope(*grant), {grant});
  }
  sees_all = belongs_to("") || rights_.reads_everything();
  if (!rights_.uses_roles()) return;
  for (const std::string& team : rights_.teams())
    join(team_audience(team), roles_with(rights_, [&](const Role& role) {
           return role.team == team || adds_to_teams(role);
         }));
  std::vector<RolePtr> teamless =
      roles_with(rights_, [](const Role& role) { return role.team.empty(); });
  const auto reads_some = [](const RolePtr& role) { return role->can(Ability::kRead); };
  const auto changes_some = [](const RolePtr& role) {
    return !role->is_unrestricted() && (role->can(Ability::kEdit) || role->can(Ability::kAlert));
  };
  // A limited role must not change the things of unrestricted callers, so it needs its own.
  if (std::ranges::any_of(teamless, reads_some) &&
      (!sees_all || std::ranges::any_of(teamless, changes_some)))
    join(audience_of_roles(teamless), teamless);
  if (sees_all) join("", {});
}

bool Access::may_change_as_member(std::string_view audience, Permission permission) const {
  const auto own = std::ranges::find(audiences, audience);
  return own != audiences.end() &&
         std::ranges::any_of(
             through_[static_cast<std::size_t>(own - audiences.begin())],
             [&](const RolePtr& grant) { return rights_.allows(*grant, permission); });
}

bool Access::may_change(std::string_view audience, Permission permission) const {
  const auto allows_everywhere = [&](const RolePtr& grant) {
    return grant->is_unrestricted() && (grant->team.empty() || grant->can(Ability::kAdmin)) &&
           rights_.allows(*grant, permission);
  };
  return allows_all_ || may_change_as_member(audience, permission) ||
         (sees_all && std::ranges::any_of(rights_.grants(), allows_everywhere));
}

Result<std::string> Access::place_for(Permission permission,
                                      const std::function<bool(const std::string&)>& has_it) const {
  const std::string* first = nullptr;
  for (const std::string& audience : audiences) {
    if (!may_change(audience, permission)) continue;
    if (!has_it || has_it(audience)) return audience;
    if (first == nullptr) first = &audience;
  }
  if (first != nullptr) return *first;
  return Error{ErrorCode::kForbidden,
               "you may not " + std::string(activity_of(permission)) + " in any of your teams",
               "see `lynxdb keys explain`"};
}

std::string Access::rights_mark() const {
  if (rights_.has_unrestricted(Permission::kCluster)) return std::string(kAdministratorMark);
  std::string text;
  for (const RolePtr& grant : rights_.grants()) {
    text += "\n" + grant->name;
    if (!grant->name.empty()) continue;
    text += audience_of_scope(*grant);
    for (const Ability ability : grant->abilities)
      text += kAbilityNames[static_cast<std::size_t>(ability)];
  }
  return token_hash(text).substr(0, kRightsMarkBytes);
}

Ownership Access::sign(std::string_view audience, Ownership before, std::int64_t now_ns) const {
  before.author_id = rights_.identity();
  before.author = rights_.name();
  before.rights = before.author_id.empty() ? "" : rights_mark();
  before.person.reset();
  if (rights_.key() != nullptr && rights_.key()->memberships) before.person = *rights_.key();
  before.saved_ns = now_ns;
  before.is_paused = false;
  if (!is_role_audience(audience)) return before;
  if (may_change_as_member(audience, Permission::kAlerts)) {
    const auto own = std::ranges::find(audiences, audience) - audiences.begin();
    before.roles = names_for_rules(through_[static_cast<std::size_t>(own)]);
  }
  before.uses_team_roles = before.roles.empty();
  return before;
}

Trust Access::trust(const Ownership& ownership) const {
  const std::string identity = rights_.identity();
  // Whoever holds a narrowed token must not gain its owner's rights through a text.
  const bool is_own =
      identity == ownership.author_id && !(ownership.person && ownership.person->is_narrowed);
  if (identity.empty() || is_own) return Trust::kTrusted;
  if (ownership.author_id.empty()) return Trust::kUnknown;
  return ownership.rights == kAdministratorMark || ownership.rights == rights_mark()
             ? Trust::kTrusted
             : Trust::kOther;
}

std::string Access::reads() const {
  return allows_all_ || !rights_.uses_roles() ? "" : encode_reads(grants);
}

}  // namespace lynxdb::auth
