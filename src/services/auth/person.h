// People, whom a provider or a proxy vouches for. To the rest of the server each is a key.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/api_key.h"
#include "platform/base/result.h"
#include "platform/config/group_rule.h"
#include "services/auth/role.h"

namespace lynxdb::auth {

// How the ids of their keys begin. Sessions and tokens are stored; a proxy's lasts for one request.
inline constexpr std::string_view kSessionMark = "ses_";
inline constexpr std::string_view kTokenMark = "tok_";
inline constexpr std::string_view kProxyMark = "proxy:";

inline bool is_session(const metadata::ApiKey& key) { return key.id.starts_with(kSessionMark); }
inline bool is_personal_token(const metadata::ApiKey& key) {
  return key.id.starts_with(kTokenMark);
}
inline bool is_person(const metadata::ApiKey& key) {
  return is_session(key) || is_personal_token(key) || key.id.starts_with(kProxyMark);
}
// What messages call it.
inline std::string_view kind_of(const metadata::ApiKey& key) {
  return is_person(key) ? "account" : "key";
}

// The first line of a description is shown. In a person's key, each further line is a membership:
// a group pattern, of a role or of auth.groups, that one of their groups matched.
inline std::string_view shown_description(const metadata::ApiKey& key) {
  return std::string_view(key.description).substr(0, key.description.find('\n'));
}
// Whether `groups`, which the person is in now, lack one that the key rests on.
bool has_left_group(const metadata::ApiKey& key, std::span<const std::string> groups);

// Name, scope and indexes of a person's key, which is never a root key. Of the rules that fit, the
// highest scope counts, with the indexes of all that give it. `omits_groups`: the provider
// had too many to send. `roles` add to that, through the key's `groups`. Errors: kForbidden.
Result<metadata::ApiKey> rights_of(std::string_view name, std::span<const std::string> groups,
                                   std::span<const config::GroupRule> rules,
                                   bool omits_groups = false, const RoleSet* roles = nullptr);

// A personal token stores only its owner's name and memberships, and its own limits. This gives it
// the rights that it has now: all of the owner's, or else its own scope or roles.
// Errors: kForbidden, if the owner has no rights or not all of these.
Result<metadata::ApiKey> rights_of_token(metadata::ApiKey token,
                                         std::span<const config::GroupRule> rules,
                                         const RoleSet& roles);

}  // namespace lynxdb::auth
