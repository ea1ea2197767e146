#include "services/auth/permission.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "platform/base/wildcard.h"
#include "services/auth/person.h"

namespace lynxdb::auth {
namespace {

using metadata::KeyScope;

constexpr std::array<std::string_view, 5> kScopeNames = {"ingest", "query", "admin", "full",
                                                         "alerts"};

struct Rule {
  std::string_view name;
  std::string_view activity{};
  KeyScope scope = KeyScope::kAdmin;  // Beside admin and full.
};

Rule rule_of(Permission permission) {
  switch (permission) {
    case Permission::kNone:
    case Permission::kAnyKey:
      return {"connect"};
    case Permission::kIngest:
      return {"ingest", "send events", KeyScope::kIngest};
    case Permission::kQuery:
      return {"query", "read events", KeyScope::kQuery};
    case Permission::kEdit:
      return {"edit", "change dashboards or saved searches", KeyScope::kQuery};
    case Permission::kTables:
      return {"edit", "change lookup tables"};
    case Permission::kAlerts:
      return {"alerts", "change alert rules or silences", KeyScope::kAlerts};
    case Permission::kMonitor:
    case Permission::kMetrics:
      return {"monitor", "see the state of the server", KeyScope::kQuery};
    case Permission::kCluster:
      return {"cluster", "change the cluster"};
    case Permission::kDelete:
      return {"cluster", "delete events"};
    case Permission::kRoles:
      return {"roles", "see or change roles"};
    case Permission::kAudit:
      return {"audit", "read the audit log"};
    case Permission::kBackup:
      return {"backup", "back up or verify stored data"};
    case Permission::kRepair:
      return {"backup", "repair stored data"};
    case Permission::kSessions:
      return {"sessions", "see the rights and sessions of others, or end their sessions"};
    case Permission::kKeys:
      break;
  }
  return {"keys", "manage keys"};
}

bool includes_scope(KeyScope scope, KeyScope needed) {
  return scope == KeyScope::kAdmin || scope == KeyScope::kFull || scope == needed ||
         (scope == KeyScope::kAlerts && needed == KeyScope::kQuery);
}

}  // namespace

std::string_view to_string(Permission permission) { return rule_of(permission).name; }

std::string_view activity_of(Permission permission) { return rule_of(permission).activity; }

bool scope_allows(const metadata::ApiKey& key, Permission permission) {
  if (permission <= Permission::kAnyKey || key.is_root) return true;
  return permission != Permission::kKeys && includes_scope(key.scope, rule_of(permission).scope) &&
         (permission < Permission::kMonitor || !key.is_bound());
}

Result<> check_permission(const metadata::ApiKey& key, Permission permission) {
  if (scope_allows(key, permission)) return {};
  const Rule rule = rule_of(permission);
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
