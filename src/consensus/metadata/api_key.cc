#include "consensus/metadata/api_key.h"

#include "consensus/metadata/segment_codec.h"
#include "key_person.pb.h"

namespace lynxdb::metadata {
namespace {

// Added to the scope, so that 0.9.0 refuses such a key instead of overlooking its roles.
constexpr unsigned kScopeWithRoles = 0x80;
constexpr unsigned kScopeWithPerson = 0x40;

}  // namespace

void put_strings(const std::vector<std::string>& strings, std::string& out) {
  base::put_varint(strings.size(), out);
  for (const std::string& text : strings) base::put_string(text, out);
}

std::vector<std::string> read_strings(base::ByteReader& in) {
  std::vector<std::string> strings;
  for (std::size_t left = read_count(in); left > 0 && !in.failed(); --left)
    strings.emplace_back(in.string());
  return strings;
}

void put_api_key(const ApiKey& key, std::string& out) {
  for (const std::string* text : {&key.hash, &key.id, &key.prefix, &key.name, &key.description})
    base::put_string(*text, out);
  const unsigned flag =
      (key.uses_roles() ? kScopeWithRoles : 0) | (key.memberships ? kScopeWithPerson : 0);
  base::put_fixed(static_cast<std::uint8_t>(static_cast<unsigned>(key.scope) | flag), out);
  base::put_fixed(static_cast<std::uint8_t>(key.is_root), out);
  put_strings(key.indexes, out);
  put_strings(key.sources, out);
  for (const std::int64_t ns : {key.created_ns, key.expires_ns, key.revoked_ns, key.last_used_ns})
    base::put_fixed(ns, out);
  if (key.uses_roles()) {
    put_strings(key.roles, out);
    put_strings(key.groups, out);
  }
  if (!key.memberships) return;
  stored::KeyPerson person;
  person.mutable_memberships()->Assign(key.memberships->begin(), key.memberships->end());
  base::put_string(person.SerializeAsString(), out);
}

ApiKey read_api_key(base::ByteReader& in) {
  ApiKey key;
  for (std::string* text : {&key.hash, &key.id, &key.prefix, &key.name, &key.description})
    *text = in.string();
  const unsigned scope = in.fixed<std::uint8_t>();
  const bool has_roles = (scope & kScopeWithRoles) != 0;
  key.scope = static_cast<KeyScope>(scope & ~(kScopeWithRoles | kScopeWithPerson));
  const auto root = in.fixed<std::uint8_t>();
  if (key.scope < KeyScope::kIngest || key.scope > KeyScope::kNone || root > 1) in.fail();
  key.is_root = root == 1;
  key.indexes = read_strings(in);
  key.sources = read_strings(in);
  for (std::int64_t* ns : {&key.created_ns, &key.expires_ns, &key.revoked_ns, &key.last_used_ns})
    *ns = in.fixed<std::int64_t>();
  if (has_roles) {
    key.roles = read_strings(in);
    key.groups = read_strings(in);
  }
  if (has_roles != key.uses_roles()) in.fail();
  if ((scope & kScopeWithPerson) == 0) return key;
  stored::KeyPerson person;
  if (!person.ParseFromString(std::string(in.string()))) in.fail();
  key.memberships.emplace(person.memberships().begin(), person.memberships().end());
  return key;
}

}  // namespace lynxdb::metadata
