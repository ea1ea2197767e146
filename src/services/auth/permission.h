// What a request needs, and which keys have it.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "consensus/metadata/api_key.h"
#include "platform/base/result.h"
#include "services/auth/role.h"

namespace lynxdb::auth {

enum class Permission : std::uint8_t {
  kNone,    // Not even a key.
  kAnyKey,  // What clients ask before they begin.
  kIngest,
  kQuery,
  kEdit,    // Change dashboards and saved searches.
  kTables,  // Change lookup tables.
  kAlerts,  // Change rules and silences.
  // The rest is about the whole server, so no key has it that is bound to indexes or sources.
  // Roles can give kDelete and kRoles for some indexes; their routes then check which.
  kMonitor,
  kMetrics,  // As kMonitor, unless the configuration makes them public.
  kCluster,
  kDelete,
  kAudit,
  kRoles,
  kBackup,  // Take snapshots, read them and verify segments.
  kRepair,  // Repair or give up segments, and finish a restore.
  kSessions,
  kKeys,
};

struct PermissionRule {
  std::string_view name;
  std::string_view activity{};
  metadata::KeyScope scope = metadata::KeyScope::kAdmin;  // Beside admin and full.
  Ability ability = Ability::kAdmin;                      // What a role needs.
  bool is_by_index = false;  // Otherwise the role must be unrestricted, and kAdmin will do too.
};
const PermissionRule& rule_of(Permission permission);

// "ingest", "query", "cluster" ...: the `action` of the audit log.
std::string_view to_string(Permission permission);

// "read events": what a refusal says that the caller may not do.
std::string_view activity_of(Permission permission);

// These two look at the key's scope and bindings only; Rights (rights.h) adds its roles.
bool scope_allows(const metadata::ApiKey& key, Permission permission);
// Errors: kForbidden, with the kind of key that would do.
Result<> check_permission(const metadata::ApiKey& key, Permission permission);

std::string_view to_string(metadata::KeyScope scope);
// Errors: kInvalidArgument.
Result<metadata::KeyScope> scope_named(std::string_view name);

// Of a key's indexes or sources: no pattern means all names.
bool covers(std::span<const std::string> patterns, std::string_view name);

}  // namespace lynxdb::auth
