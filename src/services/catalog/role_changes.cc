#include "services/catalog/role_changes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <utility>

#include "services/auth/access.h"
#include "services/auth/audience.h"
#include "services/auth/ownership.h"
#include "services/auth/reads.h"
#include "services/auth/role.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/kinds/role.h"

namespace lynxdb::catalog {
namespace {

std::string first_names(std::vector<std::string> names) {
  constexpr std::size_t kNamesMax = 10;
  const std::size_t count = names.size();
  std::ranges::sort(names);
  names.resize(std::min(count, kNamesMax));
  return fmt::format("{}{}", fmt::join(names, ", "),
                     count > kNamesMax ? fmt::format(" and {} more", count - kNamesMax) : "");
}

std::string role_grant_text(const auth::Role& role) {
  std::vector<std::string_view> abilities;
  abilities.reserve(role.abilities.size());
  for (const auth::Ability ability : role.abilities)
    abilities.push_back(auth::kAbilityNames[static_cast<std::size_t>(ability)]);
  if (role.can(auth::Ability::kAdmin)) abilities = {"admin"};
  return fmt::format("{} in {}", fmt::join(abilities, ", "),
                     role.indexes.empty() ? "all indexes" : first_names(role.indexes));
}

// `role` is null if it is unreadable, and then grants nothing.
std::string role_holders_note(const std::string& name, const auth::Role* role,
                              const std::vector<std::string>& keys, bool names_keys) {
  if (role == nullptr) return fmt::format("the role '{}' is unreadable and grants nothing", name);
  std::vector<std::string> holders;
  if (!keys.empty())
    holders.push_back(fmt::format("{} key{}{}", keys.size(), keys.size() == 1 ? "" : "s",
                                  names_keys ? " (" + first_names(keys) + ")" : ""));
  if (!role->groups.empty()) holders.push_back("the people in " + first_names(role->groups));
  if (holders.empty()) return fmt::format("no key or group has the role '{}'", name);
  return fmt::format("{} will lose the role '{}', which grants {}", fmt::join(holders, " and "),
                     name, role_grant_text(*role));
}

// Of the rule groups that the editor can see.
void add_rule_notes(const Proposal& proposal, const auth::RoleSet& before,
                    const auth::RoleSet& after, std::vector<std::string>& notes) {
  std::vector<std::string> stopped;
  std::vector<std::string> changed;
  for (const metadata::RecordPtr& group : proposal.after.list(kAlertsKind.name)) {
    if (proposal.editor != nullptr && !proposal.editor->sees(group->audience)) continue;
    const auth::Ownership owner = auth::decode_ownership(group->ownership);
    const Result<std::string> read = auth::rule_reads(group->audience, owner, before);
    const Result<std::string> will_read = auth::rule_reads(group->audience, owner, after);
    if (!read || (will_read && *will_read == *read)) continue;
    const std::string_view team = auth::team_of(group->audience);
    (will_read ? changed : stopped)
        .push_back(fmt::format("'{}'{}{}", group->name, team.empty() ? "" : " of ", team));
  }
  if (!stopped.empty())
    notes.push_back("these groups of rules will stop, as no role lets them read: " +
                    first_names(std::move(stopped)));
  if (!changed.empty())
    notes.push_back("what these groups of rules can read will change: " +
                    first_names(std::move(changed)));
}

}  // namespace

std::vector<std::string> deleted_role_notes(const Proposal& proposal) {
  const auth::RoleSet before = auth::read_roles(proposal.state.records, read_role);
  const auth::RoleSet after = auth::read_roles(proposal.after, read_role, before);
  std::map<std::string, std::vector<std::string>> keys;  // Of each deleted role.
  for (const auto& [name, stored] : before)
    if (!after.contains(name)) keys.try_emplace(name);
  if (keys.empty()) return {};
  for (const auto& [hash, key] : proposal.state.keys)
    for (const std::string& name : key->roles)
      if (!key->is_revoked() && keys.contains(name)) keys[name].push_back(key->name);
  const bool names_keys = proposal.editor == nullptr || proposal.editor->manages_all_roles();
  std::vector<std::string> notes;
  notes.reserve(keys.size());
  for (const auto& [name, holders] : keys)
    notes.push_back(role_holders_note(name, before.at(name).role.get(), holders, names_keys));
  add_rule_notes(proposal, before, after, notes);
  return notes;
}

std::string role_limit_remedy(const auth::Rights& rights, std::string_view text) {
  const Result<auth::Role> role = read_role(text);
  if (!role || rights.may_manage(&*role)) return "";
  std::set<std::string> teams;
  const auth::Role* own = nullptr;
  for (const auth::RolePtr& grant : rights.grants()) {
    if (!grant->can(auth::Ability::kAdmin) || grant->team.empty()) continue;
    teams.insert(grant->team);
    if (grant->team == role->team) own = grant.get();
  }
  if (teams.empty()) return "an admin of some indexes needs a team to manage roles";
  if (own == nullptr)
    return fmt::format("you manage only roles with `team: {}`", fmt::join(teams, "` or `team: "));
  if (!role->name.starts_with(own->team + '.'))
    return fmt::format("its name must begin with its team's, as in `role: {}.{}`", own->team,
                       role->name);
  const auto outside = std::ranges::find_if(role->indexes, [own](const std::string& index) {
    return !auth::covers(own->indexes, index);
  });
  return fmt::format("{}; its `indexes` must be within those of your role '{}': {}",
                     outside == role->indexes.end() ? "it would cover all indexes"
                                                    : fmt::format("'{}' is not yours", *outside),
                     own->name, first_names(own->indexes));
}

}  // namespace lynxdb::catalog
