#include "services/auth/ownership.h"

#include "author_person.pb.h"
#include "platform/base/bytes.h"
#include "services/auth/audience.h"
#include "services/auth/person.h"

namespace lynxdb::auth {
namespace {

constexpr std::uint64_t kSharedBit = 1;
constexpr std::uint64_t kPausedBit = 2;
constexpr std::uint64_t kTeamRolesBit = 4;
constexpr std::uint64_t kPersonBit = 8;

std::string encode_author_person(const metadata::ApiKey& key) {
  stored::AuthorPerson person;
  person.mutable_memberships()->Assign(key.memberships->begin(), key.memberships->end());
  if (key.is_narrowed) {
    stored::AuthorPerson::Limits& limits = *person.mutable_limits();
    limits.set_scope(static_cast<std::uint32_t>(key.scope));
    limits.mutable_indexes()->Assign(key.indexes.begin(), key.indexes.end());
    limits.mutable_sources()->Assign(key.sources.begin(), key.sources.end());
    limits.mutable_roles()->Assign(key.roles.begin(), key.roles.end());
  }
  return person.SerializeAsString();
}

metadata::ApiKey read_author_person(const std::string& name, base::ByteReader& in) {
  constexpr auto kNoScope = static_cast<std::uint32_t>(metadata::KeyScope::kNone);
  stored::AuthorPerson person;
  if (!person.ParseFromString(std::string(in.string()))) in.fail();
  const stored::AuthorPerson::Limits& limits = person.limits();
  const std::uint32_t scope = person.has_limits() ? limits.scope() : kNoScope;
  if (scope == 0 || scope > kNoScope) in.fail();
  return {.id = std::string(kTokenMark),
          .name = name,
          .scope = static_cast<metadata::KeyScope>(scope),
          .indexes = {limits.indexes().begin(), limits.indexes().end()},
          .sources = {limits.sources().begin(), limits.sources().end()},
          .roles = {limits.roles().begin(), limits.roles().end()},
          .memberships =
              std::vector<std::string>(person.memberships().begin(), person.memberships().end()),
          .is_narrowed = person.has_limits()};
}

}  // namespace

std::string encode_ownership(const Ownership& ownership) {
  std::string bytes;
  base::put_varint((ownership.is_shared ? kSharedBit : 0) | (ownership.is_paused ? kPausedBit : 0) |
                       (ownership.uses_team_roles ? kTeamRolesBit : 0) |
                       (ownership.person ? kPersonBit : 0),
                   bytes);
  base::put_fixed(ownership.saved_ns, bytes);
  for (const std::string* text :
       {&ownership.author_id, &ownership.author, &ownership.rights, &ownership.reads})
    base::put_string(*text, bytes);
  metadata::put_strings(ownership.roles, bytes);
  if (ownership.person) base::put_string(encode_author_person(*ownership.person), bytes);
  return bytes;
}

// Further bits and bytes are for later versions.
Ownership decode_ownership(std::string_view bytes) {
  Ownership ownership;
  if (bytes.empty()) return ownership;
  base::ByteReader in(bytes);
  const std::uint64_t bits = in.varint();
  ownership.is_shared = (bits & kSharedBit) != 0;
  ownership.is_paused = (bits & kPausedBit) != 0;
  ownership.uses_team_roles = (bits & kTeamRolesBit) != 0;
  ownership.saved_ns = in.fixed<std::int64_t>();
  for (std::string* text :
       {&ownership.author_id, &ownership.author, &ownership.rights, &ownership.reads})
    *text = in.string();
  ownership.roles = metadata::read_strings(in);
  if ((bits & kPersonBit) != 0) ownership.person = read_author_person(ownership.author, in);
  if (in.failed()) return {.author_id = "?", .author = "?", .reads = "?"};
  return ownership;
}

void write_owner(event::JsonWriter& out, std::string_view audience, const Ownership& ownership) {
  if (const std::string_view team = team_of(audience); !team.empty()) out.member("team", team);
  if (!ownership.author.empty()) out.member("author", ownership.author);
}

}  // namespace lynxdb::auth
