#include "services/auth/permission.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "platform/base/wildcard.h"
#include "services/auth/person.h"

namespace lynxdb::auth {
namespace {

using metadata::KeyScope;

constexpr std::array<std::string_view, 5> kScopeNames = {"ingest", "query", "admin", "full",
                                                         "alerts"};

// In the order of Permission.
constexpr auto kPermissionRules = std::to_array<PermissionRule>({
    {"connect"},
    {"connect"},
    {"ingest", "send events", KeyScope::kIngest, Ability::kIngest, true},
    {"query", "read events", KeyScope::kQuery, Ability::kRead, true},
    {"edit", "change dashboards or saved searches", KeyScope::kQuery, Ability::kEdit, true},
    {"edit", "change lookup tables", KeyScope::kAdmin, Ability::kEdit, true},
    {"alerts", "change alert rules or silences", KeyScope::kAlerts, Ability::kAlert, true},
    {"monitor", "see the state of the server", KeyScope::kQuery, Ability::kRead},
    {"monitor", "see the state of the server", KeyScope::kQuery, Ability::kRead},
    {"cluster", "change the cluster"},
    {"cluster", "delete events", KeyScope::kAdmin, Ability::kDelete, true},
    {"audit", "read the audit log", KeyScope::kAdmin, Ability::kAudit},
    {"roles", "see or change roles", KeyScope::kAdmin, Ability::kAdmin, true},
    {"backup", "back up or verify stored data", KeyScope::kAdmin, Ability::kBackup},
    {"backup", "repair stored data"},
    {"sessions", "see the rights and sessions of others, or end their sessions"},
    {"keys", "manage keys"},
});
static_assert(kPermissionRules.size() == std::to_underlying(Permission::kKeys) + 1);

bool includes_scope(KeyScope scope, KeyScope needed) {
  return scope == KeyScope::kAdmin || scope == KeyScope::kFull || scope == needed ||
         (scope == KeyScope::kAlerts && needed == KeyScope::kQuery);
}

}  // namespace

const PermissionRule& rule_of(Permission permission) {
  return kPermissionRules[std::to_underlying(permission)];
}

std::string_view to_string(Permission permission) { return rule_of(permission).name; }

std::string_view activity_of(Permission permission) { return rule_of(permission).activity; }

bool scope_allows(const metadata::ApiKey& key, Permission permission) {
  if (permission <= Permission::kAnyKey || key.is_root) return true;
  return permission != Permission::kKeys && includes_scope(key.scope, rule_of(permission).scope) &&
         (permission < Permission::kMonitor || !key.is_bound());
}

Result<> check_permission(const metadata::ApiKey& key, Permission permission) {
  if (scope_allows(key, permission)) return {};
  const PermissionRule& rule = rule_of(permission);
  const auto refusal = [&](std::string_view why, std::string remedy) {
    return Error{
        ErrorCode::kForbidden,
        fmt::format("the {} '{}' may not {}: {}", kind_of(key), key.name, rule.activity, why),
        is_person(key) && permission != Permission::kKeys
            ? "auth.groups says which groups may do what"
            : std::move(remedy)};
  };
  if (permission == Permission::kKeys) return refusal("it is not a root key", "use a root key");
  if (!includes_scope(key.scope, rule.scope))
    return refusal(fmt::format("its scope is {}", to_string(key.scope)),
                   fmt::format("use a key with the scope {}", to_string(rule.scope)));
  return refusal("it is restricted to some indexes or sources", "use an unrestricted key");
}

std::string_view to_string(KeyScope scope) {
  if (scope == KeyScope::kNone) return "none";
  return kScopeNames[static_cast<std::size_t>(scope) - 1];
}

Result<KeyScope> scope_named(std::string_view name) {
  const auto* found = std::ranges::find(kScopeNames, name);
  if (found != kScopeNames.end()) return static_cast<KeyScope>(found - kScopeNames.begin() + 1);
  return Error{ErrorCode::kInvalidArgument, fmt::format("unknown scope '{}'", name),
               "use ingest, query, alerts, admin or full"};
}

bool covers(std::span<const std::string> patterns, std::string_view name) {
  return patterns.empty() || std::ranges::any_of(patterns, [name](const std::string& pattern) {
           return base::matches_wildcards(pattern, name);
         });
}

}  // namespace lynxdb::auth
