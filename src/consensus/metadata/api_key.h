// An API key as the cluster knows it: what it may do, and the hash of its token.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "platform/base/bytes.h"

namespace lynxdb::metadata {

// The numbers are stored. kAlerts needs feature level 8. kNone, of a key that has only
// roles, needs level 9.
enum class KeyScope : std::uint8_t {
  kIngest = 1,
  kQuery = 2,
  kAdmin = 3,
  kFull = 4,
  kAlerts = 5,
  kNone = 6
};

// Revoked keys count, but the one that was revoked first makes room for a new key.
inline constexpr std::size_t kApiKeysMax = 4096;

struct ApiKey {
  std::string hash{};    // SHA-256 of the token.
  std::string id{};      // No secret: it stands in addresses and logs.
  std::string prefix{};  // Of the token, by which people recognise it.
  std::string name{};
  std::string description{};
  KeyScope scope = KeyScope::kFull;
  bool is_root = false;  // Manages keys.
  // Names, in which * stands for any text. None: all.
  std::vector<std::string> indexes{};
  std::vector<std::string> sources{};
  // 0: never.
  std::int64_t created_ns = 0;
  std::int64_t expires_ns = 0;
  std::int64_t revoked_ns = 0;
  std::int64_t last_used_ns = 0;
  // From feature level 9 on. The names of a key's roles; for a person, the entries of roles'
  // `groups` that matched at sign-in.
  std::vector<std::string> roles{};
  std::vector<std::string> groups{};
  // Of a person, and stored from level 11 on: the group patterns, of roles or of auth.groups, that
  // one of their groups matched.
  std::optional<std::vector<std::string>> memberships{};
  bool is_narrowed = false;  // A personal token with limits of its own. Not stored.

  bool is_bound() const { return !indexes.empty() || !sources.empty(); }
  bool uses_roles() const { return scope == KeyScope::kNone || !roles.empty() || !groups.empty(); }
  bool is_revoked() const { return revoked_ns != 0; }
  bool has_expired(std::int64_t now_ns) const { return expires_ns != 0 && now_ns >= expires_ns; }

  friend bool operator==(const ApiKey&, const ApiKey&) = default;
};

using ApiKeyPtr = std::shared_ptr<const ApiKey>;

// The bytes of states and commands (docs/formats/metadata-log.md). Readers take any bytes: `in` has
// failed when they are not what was written here.
void put_api_key(const ApiKey& key, std::string& out);
ApiKey read_api_key(base::ByteReader& in);
void put_strings(const std::vector<std::string>& strings, std::string& out);
std::vector<std::string> read_strings(base::ByteReader& in);

}  // namespace lynxdb::metadata
