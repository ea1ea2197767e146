// People, whom a provider or a proxy vouches for. To the rest of the server each is a key.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/api_key.h"
#include "platform/base/result.h"
#include "platform/config/group_rule.h"
#include "services/auth/ownership.h"
#include "services/auth/role.h"

namespace lynxdb::auth {

// The entries of auth.groups. Each change makes a new list.
using GroupRulesPtr = std::shared_ptr<const std::vector<config::GroupRule>>;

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
// The id of a session, and of the tokens that it makes, ends with the mark of its provider. There
// is none behind a proxy, or in a session of 0.11.0.
inline constexpr std::size_t kKeyIdDigits = 12;
std::string provider_mark(std::string_view issuer);
std::string provider_mark_of(const metadata::ApiKey& key);
// What messages call it.
inline std::string_view kind_of(const metadata::ApiKey& key) {
  return is_person(key) ? "account" : "key";
}

// Whether `groups`, which the person is in now, lack one that the key rests on.
bool has_left_group(const metadata::ApiKey& key, std::span<const std::string> groups);
// Removes the memberships that `groups` no longer give.
void leave_groups(metadata::ApiKey& key, std::span<const std::string> groups);

// Name, scope and indexes of a person's key, which is never a root key. Of the rules that fit, the
// highest scope counts, with the indexes of all that give it. `omits_groups`: the provider
// had too many to send. `roles` add to that, through the key's `groups`. Errors: kForbidden.
Result<metadata::ApiKey> rights_of(std::string_view name, std::span<const std::string> groups,
                                   std::span<const config::GroupRule> rules,
                                   bool omits_groups = false, const RoleSet* roles = nullptr);

// A session or personal token with the rights that its person's name and memberships give now: all
// of them, or else a token's own scope or roles. Other keys stay as they are.
// Errors: kForbidden, if a token's owner has no rights or not all of these.
Result<metadata::ApiKey> present_rights(metadata::ApiKey token,
                                        std::span<const config::GroupRule> rules,
                                        const RoleSet& roles);

// The same for `owner.person`, who saved a rule or schedule of that audience. Also kForbidden if
// they may no longer change it, or read all that it reads.
Result<metadata::ApiKeyPtr> present_author(const Ownership& owner, std::string_view audience,
                                           std::span<const config::GroupRule> rules,
                                           const RoleSet& roles);

}  // namespace lynxdb::auth
