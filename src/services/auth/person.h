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

// How the ids of their keys begin. A session is stored; the other lasts for one request.
inline constexpr std::string_view kSessionMark = "ses_";
inline constexpr std::string_view kProxyMark = "proxy:";

inline bool is_session(const metadata::ApiKey& key) { return key.id.starts_with(kSessionMark); }
inline bool is_person(const metadata::ApiKey& key) {
  return is_session(key) || key.id.starts_with(kProxyMark);
}
// What messages call it.
inline std::string_view kind_of(const metadata::ApiKey& key) {
  return is_person(key) ? "account" : "key";
}

// Name, scope and indexes of a person's key, which is never a root key. Of the rules that fit, the
// highest scope counts, with the indexes of all that give it. `omits_groups`: the provider
// had too many to send. `roles` add to that, through the key's `groups`. Errors: kForbidden.
Result<metadata::ApiKey> rights_of(std::string_view name, std::span<const std::string> groups,
                                   std::span<const config::GroupRule> rules,
                                   bool omits_groups = false, const RoleSet* roles = nullptr);

}  // namespace lynxdb::auth
