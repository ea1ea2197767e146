#include "services/auth/person.h"

#include <absl/strings/escaping.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "platform/base/text.h"
#include "platform/base/utf8.h"
#include "platform/base/wildcard.h"
#include "services/auth/access.h"
#include "services/auth/permission.h"
#include "services/auth/reads.h"
#include "services/auth/token.h"

namespace lynxdb::auth {
namespace {

constexpr std::size_t kPersonNameBytesMax = 256;
constexpr std::size_t kGroupsShownMax = 10;
constexpr std::string_view kUserPrefix = "user:";

bool is_fit_as_name(std::string_view text) {
  return !text.empty() && text.size() <= kPersonNameBytesMax && base::is_utf8(text) &&
         !holds_token(text) &&
         std::ranges::none_of(text, [](unsigned char c) { return c < ' ' || c == 0x7f; });
}

// Only addresses ignore case: other names, such as `sub`, may differ in nothing else. Only ASCII is
// folded, so that no look-alike letter matches.
bool matches_user(std::string_view pattern, std::string_view name) {
  if (pattern.find('@') != std::string::npos)
    return base::matches_wildcards(base::lower_case(pattern), base::lower_case(name));
  return base::matches_wildcards(pattern, name);
}

bool is_in_group(std::string_view pattern, std::span<const std::string> groups) {
  return std::ranges::any_of(
      groups, [&](const std::string& group) { return base::matches_wildcards(pattern, group); });
}

bool fits(const config::GroupRule& rule, std::string_view name,
          std::span<const std::string> groups) {
  if (rule.is_person) return matches_user(rule.pattern, std::string(name));
  return rule.pattern == "*" || is_in_group(rule.pattern, groups);
}

// Sessions keep these entries instead of role names, so that a change to a role applies at once.
std::vector<std::string> matching_role_groups(const RoleSet& roles, std::string_view name,
                                              std::span<const std::string> groups) {
  std::set<std::string> matching;
  for (const auto& [role_name, stored] : roles) {
    if (stored.role == nullptr) continue;
    for (const std::string& entry : stored.role->groups) {
      config::GroupRule rule;
      rule.is_person = entry.starts_with(kUserPrefix);
      rule.pattern = entry.substr(rule.is_person ? kUserPrefix.size() : 0);
      if (fits(rule, name, groups)) matching.insert(entry);
    }
  }
  return {matching.begin(), matching.end()};
}

// A membership can stand in for the groups that matched it: what matches the pattern, taken as a
// name, also matches them. Entries for a user or for everyone need no group.
std::vector<std::string> memberships_in(std::span<const std::string> groups,
                                        std::span<const config::GroupRule> rules,
                                        std::span<const std::string> role_groups) {
  std::set<std::string> patterns(role_groups.begin(), role_groups.end());
  for (const config::GroupRule& rule : rules)
    if (!rule.is_person && is_in_group(rule.pattern, groups)) patterns.insert(rule.pattern);
  std::erase_if(patterns, [](const std::string& pattern) {
    return pattern == "*" || pattern.starts_with(kUserPrefix);
  });
  return {patterns.begin(), patterns.end()};
}

// The alerts scope lies between query and admin.
int rank_of(metadata::KeyScope scope) {
  return scope == metadata::KeyScope::kAlerts ? rank_of(metadata::KeyScope::kQuery) + 1
                                              : 2 * static_cast<int>(scope);
}

Error too_many_groups(std::string_view name) {
  return {ErrorCode::kForbidden,
          fmt::format(
              "the account '{}' is in too many groups for the provider to send them (_claim_names)",
              name),
          "have the provider send only the groups assigned to this application, or set "
          "auth.oidc.groups_claim to roles"};
}

Error not_let_in(std::string_view name, std::span<const std::string> groups,
                 std::span<const config::GroupRule> rules) {
  const bool has_user_rules = std::ranges::any_of(rules, &config::GroupRule::is_person);
  std::vector<std::string_view> shown;
  for (const std::string& group : groups)
    if (shown.size() < kGroupsShownMax && is_fit_as_name(group)) shown.emplace_back(group);
  if (shown.size() < groups.size()) shown.emplace_back("...");
  return {
      ErrorCode::kForbidden,
      fmt::format("the account '{}' is in no group that may use LynxDB ({}){}", name,
                  groups.empty() ? "no groups were sent"
                                 : fmt::format("its groups: {}", fmt::join(shown, ", ")),
                  has_user_rules ? " and matches no user: rule" : ""),
      "ask whoever runs this server to add you or one of your groups to auth.groups or to a role"};
}

Error beyond_owner(const metadata::ApiKey& token, std::string_view what) {
  return {ErrorCode::kForbidden, fmt::format("a token of '{}' cannot have {}", token.name, what),
          "a token has all of its owner's rights, some of their roles, or a lower scope; "
          "see `lynxdb keys explain`"};
}

// Other bindings would be those of another unnamed team.
bool includes_scope_of(const metadata::ApiKey& owner, const Rights& owned,
                       const metadata::ApiKey& token) {
  const bool is_admin = owned.has_unrestricted(Permission::kCluster);
  if (!is_admin && owner.is_bound() && (token.indexes != owner.indexes || !token.sources.empty()))
    return false;
  for (auto each = Permission::kIngest; each < Permission::kKeys;
       each = static_cast<Permission>(std::to_underlying(each) + 1))
    if (scope_allows(token, each) &&
        !(is_admin ? owned.has_unrestricted(each) : scope_allows(owner, each)))
      return false;
  return true;
}

// Fewer roles without a team make another unnamed team, whose things the owner may not touch.
bool includes_teams(const Access& owner, const Access& token) {
  for (const std::string& audience : token.audiences) {
    if (!owner.sees(audience)) return false;
    for (const Permission each : {Permission::kEdit, Permission::kTables, Permission::kAlerts})
      if (token.may_change(audience, each) && !owner.may_change(audience, each)) return false;
  }
  return true;
}

}  // namespace

std::string provider_mark(std::string_view issuer) {
  return absl::BytesToHexString(token_hash(issuer).substr(0, 4));
}

std::string provider_mark_of(const metadata::ApiKey& key) {
  constexpr std::size_t kAt = kSessionMark.size() + kKeyIdDigits;
  return key.id.size() > kAt && !key.id.starts_with(kProxyMark) ? key.id.substr(kAt) : "";
}

bool has_left_group(const metadata::ApiKey& key, std::span<const std::string> groups) {
  return key.memberships && std::ranges::any_of(*key.memberships, [&](const std::string& pattern) {
           return !is_in_group(pattern, groups);
         });
}

void leave_groups(metadata::ApiKey& key, std::span<const std::string> groups) {
  if (key.memberships)
    std::erase_if(*key.memberships,
                  [&](const std::string& pattern) { return !is_in_group(pattern, groups); });
}

Result<metadata::ApiKey> rights_of(std::string_view name, std::span<const std::string> groups,
                                   std::span<const config::GroupRule> rules, bool omits_groups,
                                   const RoleSet* roles) {
  if (!is_fit_as_name(name))
    return Error{ErrorCode::kForbidden,
                 "a person's name must be 1 to 256 bytes of UTF-8 without control characters"};
  std::optional<metadata::KeyScope> best;
  std::set<std::string> indexes;
  bool has_all = false;
  for (const config::GroupRule& rule : rules) {
    const metadata::KeyScope scope = TRY(scope_named(rule.scope));
    if ((best && rank_of(scope) < rank_of(*best)) || !fits(rule, name, groups)) continue;
    if (scope != best) {
      indexes.clear();
      has_all = false;
    }
    best = scope;
    has_all |= rule.indexes.empty();
    indexes.insert(rule.indexes.begin(), rule.indexes.end());
  }
  std::vector<std::string> role_groups;
  if (roles != nullptr) role_groups = matching_role_groups(*roles, name, groups);
  if (!best && role_groups.empty())
    return omits_groups ? too_many_groups(name) : not_let_in(name, groups, rules);
  if (has_all) indexes.clear();
  std::vector<std::string> memberships = memberships_in(groups, rules, role_groups);
  return metadata::ApiKey{.name = std::string(name),
                          .scope = best.value_or(metadata::KeyScope::kNone),
                          .indexes = {indexes.begin(), indexes.end()},
                          .groups = std::move(role_groups),
                          .memberships = std::move(memberships)};
}

Result<metadata::ApiKey> present_rights(metadata::ApiKey token,
                                        std::span<const config::GroupRule> rules,
                                        const RoleSet& roles) {
  if (!token.memberships) return token;
  Result<metadata::ApiKey> now =
      rights_of(token.name, *token.memberships, rules, /*omits_groups=*/false, &roles);
  if (is_session(token)) {
    // A session without rights can still say who it is, and sign out.
    if (!now) now = metadata::ApiKey{.scope = metadata::KeyScope::kNone};
    token.scope = now->scope;
    token.indexes = now->indexes;
    token.groups = now->groups;
    return token;
  }
  const auto owner = std::make_shared<const metadata::ApiKey>(TRY(std::move(now)));
  token.is_narrowed = token.scope != metadata::KeyScope::kNone || !token.roles.empty();
  if (token.roles.empty()) {
    if (token.indexes.empty()) token.indexes = owner->indexes;
    if (token.scope == metadata::KeyScope::kNone) {
      token.scope = owner->scope;
      token.groups = owner->groups;
    } else if (!includes_scope_of(*owner, Rights(owner, &roles), token)) {
      return beyond_owner(token, fmt::format("the scope {}{}", to_string(token.scope),
                                             token.is_bound() ? " with these bindings" : ""));
    }
    return token;
  }
  const Rights owned(owner, &roles);
  for (const std::string& name : token.roles)
    if (std::ranges::count(owned.grants(), name, &Role::name) == 0)
      return beyond_owner(token, "the role '" + name + "'");
  if (!includes_teams(Access(owned),
                      Access(Rights(std::make_shared<const metadata::ApiKey>(token), &roles))))
    return beyond_owner(token, "just these roles, whose holders form another team");
  return token;
}

Result<metadata::ApiKeyPtr> present_author(const Ownership& owner, std::string_view audience,
                                           std::span<const config::GroupRule> rules,
                                           const RoleSet& roles) {
  const metadata::ApiKeyPtr key =
      std::make_shared<const metadata::ApiKey>(TRY(present_rights(*owner.person, rules, roles)));
  const Access access(Rights(key, &roles));
  const Result<std::string> reads = rule_reads(audience, owner, roles);
  if (access.may_change(audience, Permission::kAlerts) && (!reads || access.sees_results(*reads)))
    return key;
  return Error{ErrorCode::kForbidden, "its author has lost the rights that it needs"};
}

}  // namespace lynxdb::auth
