// A role says what its holders may do, in which indexes, and which rows and fields they see.
// Roles are definitions (services/catalog/kinds/role.h); this is their parsed form.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"

namespace lynxdb::auth {

inline constexpr std::string_view kRoleKindName = "role";

// kAdmin includes those before it. The last two are parts of an unrestricted kAdmin.
enum class Ability : std::uint8_t {
  kRead,
  kIngest,
  kEdit,
  kAlert,
  kDelete,
  kAdmin,
  kAudit,
  kBackup
};

// In the order of Ability.
inline constexpr std::array<std::string_view, 8> kAbilityNames = {
    "read", "ingest", "edit", "alert", "delete", "admin", "audit", "backup"};

struct Role {
  std::string name{};  // Empty for the grant that a key's scope and bindings amount to.
  std::string team{};
  std::vector<std::string> groups{};  // Patterns of sign-in groups, or `user:PATTERN`.
  std::set<Ability> abilities{};
  // Patterns; none means all. Only a scope has sources.
  std::vector<std::string> indexes{};
  std::vector<std::string> sources{};
  // These two limit reading: a canonical search, and patterns of field names.
  std::string where{};
  std::vector<std::string> hide{};

  bool can(Ability ability) const { return abilities.contains(ability); }
  // Whether it shows only a part of its indexes.
  bool is_filtered() const { return !sources.empty() || !where.empty() || !hide.empty(); }
  bool is_unrestricted() const { return indexes.empty() && !is_filtered(); }

  friend bool operator==(const Role&, const Role&) = default;
};

using RolePtr = std::shared_ptr<const Role>;

// All stored roles at one moment, by name.
struct StoredRole {
  RolePtr role{};         // Null if this version cannot read it.
  std::string problem{};  // Why not.
  std::uint64_t revision = 0;
};
using RoleSet = std::map<std::string, StoredRole, std::less<>>;
using RoleSetPtr = std::shared_ptr<const RoleSet>;

// Caches the parsed roles of this node's metadata. Thread-safe, and never waits for other nodes.
class RoleCache {
 public:
  using Parser = std::function<Result<Role>(std::string_view text)>;

  // `metadata` must outlive it. Without a parser there are no roles.
  RoleCache(const metadata::MetadataStore& metadata, Parser parse)
      : metadata_(metadata), parse_(std::move(parse)) {}

  // Never null.
  RoleSetPtr current() const EXCLUDES(mutex_);

 private:
  const metadata::MetadataStore& metadata_;
  const Parser parse_;
  mutable base::Mutex mutex_;
  mutable std::uint64_t revision_ GUARDED_BY(mutex_) = 0;
  mutable RoleSetPtr roles_ GUARDED_BY(mutex_) = std::make_shared<const RoleSet>();
};

// Roles that `known` has at the same revision are not parsed again.
RoleSet read_roles(const metadata::Records& records, const RoleCache::Parser& parse,
                   const RoleSet& known = {});

}  // namespace lynxdb::auth
