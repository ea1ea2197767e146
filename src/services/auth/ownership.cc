#include "services/auth/ownership.h"

#include "consensus/metadata/api_key.h"
#include "platform/base/bytes.h"
#include "services/auth/audience.h"

namespace lynxdb::auth {
namespace {

constexpr std::uint64_t kSharedBit = 1;
constexpr std::uint64_t kPausedBit = 2;
constexpr std::uint64_t kTeamRolesBit = 4;

}  // namespace

std::string encode_ownership(const Ownership& ownership) {
  std::string bytes;
  base::put_varint((ownership.is_shared ? kSharedBit : 0) | (ownership.is_paused ? kPausedBit : 0) |
                       (ownership.uses_team_roles ? kTeamRolesBit : 0),
                   bytes);
  base::put_fixed(ownership.saved_ns, bytes);
  for (const std::string* text :
       {&ownership.author_id, &ownership.author, &ownership.rights, &ownership.reads})
    base::put_string(*text, bytes);
  metadata::put_strings(ownership.roles, bytes);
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
  if (in.failed()) return {.author_id = "?", .author = "?", .reads = "?"};
  return ownership;
}

void write_owner(event::JsonWriter& out, std::string_view audience, const Ownership& ownership) {
  if (const std::string_view team = team_of(audience); !team.empty()) out.member("team", team);
  if (!ownership.author.empty()) out.member("author", ownership.author);
}

}  // namespace lynxdb::auth
