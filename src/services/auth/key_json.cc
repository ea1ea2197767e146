#include "services/auth/key_json.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <vector>

#include "data/event/json_object.h"
#include "data/event/json_writer.h"
#include "data/event/time/time_expression.h"
#include "platform/base/json.h"
#include "services/auth/keyring.h"
#include "services/auth/permission.h"

namespace lynxdb::auth {
namespace {

Result<std::vector<std::string>> key_patterns(const event::JsonMember& member) {
  const base::Json list(member.json);
  if (!list.is_array() || !std::ranges::all_of(list.items(), &base::Json::is_string))
    return member.must_be("a list of names");
  return list.texts();
}

Result<std::int64_t> key_end(const event::JsonMember& member, std::int64_t now_ns) {
  const bool is_duration = member.name != "expires_at";
  const auto end =
      event::try_time_expression((is_duration ? "+" : "") + TRY(member.string("text")), now_ns);
  if (!end && member.name == "overlap") return member.must_be("0, or a duration such as 24h");
  if (!end)
    return member.must_be(is_duration ? "a duration such as 90d" : "a time such as 2030-01-31");
  return std::max<std::int64_t>(*end, 1);  // 0 would be never.
}

Result<> read_key_member(const event::JsonMember& member, std::int64_t now_ns,
                         metadata::ApiKey& key) {
  if (member.name == "name") key.name = TRY(member.string("text"));
  if (member.name == "description") key.description = TRY(member.string("text"));
  if (member.name == "indexes") key.indexes = TRY(key_patterns(member));
  if (member.name == "sources") key.sources = TRY(key_patterns(member));
  if (member.name == "roles") key.roles = TRY(key_patterns(member));
  if (member.name == "scope") {
    const std::string name = TRY(member.string("text"));
    key.scope = TRY(scope_named(name));
  }
  if (member.name == "root") {
    if (member.value.type() != event::Type::kBool) return member.must_be("true or false");
    key.is_root = member.value.as_bool();
  }
  if (member.name.starts_with("expires_")) {
    if (key.expires_ns != 0)
      return Error{ErrorCode::kInvalidArgument, "expires_in cannot be combined with expires_at"};
    key.expires_ns = TRY(key_end(member, now_ns));
  }
  return {};
}

event::ValueView to_the_second(std::int64_t ns) {
  constexpr std::int64_t kSecondNs = 1'000'000'000;
  return ns == 0 ? event::ValueView() : event::ValueView::timestamp(ns - ns % kSecondNs);
}

}  // namespace

Result<metadata::ApiKey> read_key_request(std::string_view body, std::int64_t now_ns) {
  constexpr auto kKeyMembers =
      std::to_array<std::string_view>({"name", "description", "scope", "root", "indexes", "sources",
                                       "roles", "expires_in", "expires_at"});
  const auto members = TRY(event::read_known_members(body, kKeyMembers));
  const auto has = [&](std::string_view name) {
    return std::ranges::any_of(members, [&](const event::JsonMember& member) {
      return member.name == name && member.json != "null";
    });
  };
  metadata::ApiKey key;
  // Also with an empty list, which must not give the scope full.
  if (has("roles") && !has("scope")) key.scope = metadata::KeyScope::kNone;
  for (const event::JsonMember& member : members)
    if (member.json != "null") TRY(read_key_member(member, now_ns, key));
  return key;
}

Result<metadata::ApiKey> read_token_request(std::string_view body, const metadata::ApiKey& owner,
                                            std::int64_t now_ns) {
  metadata::ApiKey token = TRY(read_key_request(body, now_ns));
  if (!token.name.empty() || token.is_root || token.description.contains('\n'))
    return Error{ErrorCode::kInvalidArgument,
                 "a token has its owner's name and a description of one line, and is no root key"};
  if (token.uses_roles() && token.roles.empty())
    return Error{ErrorCode::kInvalidArgument, "roles must not be empty"};
  if (!base::Json(body)["scope"].is_string()) token.scope = metadata::KeyScope::kNone;
  if (token.is_bound() && token.scope == metadata::KeyScope::kNone)
    return Error{ErrorCode::kInvalidArgument, "indexes and sources need a scope"};
  token.name = owner.name;
  token.memberships = owner.memberships.value_or(std::vector<std::string>());
  return token;
}

Result<std::int64_t> read_rotation_request(std::string_view body, std::int64_t now_ns) {
  const auto members = TRY(event::read_known_members(body.empty() ? "{}" : body,
                                                     std::to_array<std::string_view>({"overlap"})));
  if (members.empty()) return now_ns + std::chrono::nanoseconds(kOverlap).count();
  return members.front().json == R"("0")" ? now_ns : key_end(members.front(), now_ns);
}

std::string key_json(const metadata::ApiKey& key, std::int64_t now_ns, std::string_view token,
                     std::span<const KeySecret> secrets) {
  event::JsonObject out;
  out.member("id", key.id).member("name", key.name);
  out.member("prefix", secrets.empty() ? key.prefix : secrets.back().prefix);
  out.member("scope", to_string(key.scope)).member("root", key.is_root);
  out.member("state", key.is_revoked()          ? "revoked"
                      : key.has_expired(now_ns) ? "expired"
                                                : "active");
  for (const auto& [name, patterns] :
       {std::pair("indexes", &key.indexes), {"sources", &key.sources}}) {
    out.name(name).strings(*patterns);
  }
  for (const auto& [name, items] : {std::pair("roles", &key.roles), {"groups", &key.groups}}) {
    if (items->empty()) continue;
    out.name(name).strings(*items);
  }
  for (const auto& [name, ns] : {std::pair("created_at", key.created_ns),
                                 {"expires_at", key.expires_ns},
                                 {"last_used_at", key.last_used_ns},
                                 {"revoked_at", key.revoked_ns}})
    out.member(name, to_the_second(ns));
  out.member("description", key.description);
  if (!secrets.empty() && !key.is_revoked()) {
    out.name("old_secrets").begin_array();
    for (const auto& [hash, prefix, ends_ns] : secrets)
      if (ends_ns > now_ns)
        out.begin_object()
            .member("prefix", prefix)
            .member("expires_at", to_the_second(ends_ns))
            .end_object();
    out.end_array();
  }
  if (!token.empty()) out.member("token", token);
  return out.finish();
}

}  // namespace lynxdb::auth
