#include "consensus/metadata/api_key.h"

#include "key_person.pb.h"
#include "platform/base/field_codec.h"

namespace lynxdb::metadata {
namespace {

// Added to the scope, so that 0.9.0 refuses such a key instead of overlooking its roles.
constexpr unsigned kScopeWithRoles = 0x80;
constexpr unsigned kScopeWithPerson = 0x40;

template <typename Io>
void api_key_layout(Io io, auto& key) {
  io(key.hash, key.id, key.prefix, key.name, key.description);
  const unsigned flags =
      (key.uses_roles() ? kScopeWithRoles : 0) | (key.memberships ? kScopeWithPerson : 0);
  auto scope = static_cast<std::uint8_t>(static_cast<unsigned>(key.scope) | flags);
  io.fixed(scope);
  if constexpr (Io::kReads)
    key.scope = static_cast<KeyScope>(scope & ~(kScopeWithRoles | kScopeWithPerson));
  io.require(key.scope >= KeyScope::kIngest && key.scope <= KeyScope::kNone);
  io(key.is_root, key.indexes, key.sources);
  io.fixed(key.created_ns, key.expires_ns, key.revoked_ns, key.last_used_ns);
  const bool has_roles = (scope & kScopeWithRoles) != 0;
  if (has_roles) io(key.roles, key.groups);
  io.require(has_roles == key.uses_roles());
  if ((scope & kScopeWithPerson) == 0) return;
  stored::KeyPerson person;
  if constexpr (Io::kReads) {
    io.require(person.ParseFromString(std::string(io.in.string())));
    key.memberships.emplace(person.memberships().begin(), person.memberships().end());
  } else {
    person.mutable_memberships()->Assign(key.memberships->begin(), key.memberships->end());
    io(person.SerializeAsString());
  }
}

}  // namespace

void put_strings(const std::vector<std::string>& strings, std::string& out) {
  base::FieldWriter{out}(strings);
}

std::vector<std::string> read_strings(base::ByteReader& in) {
  return base::FieldReader{in}.read<std::vector<std::string>>();
}

void put_api_key(const ApiKey& key, std::string& out) {
  api_key_layout(base::FieldWriter{out}, key);
}

ApiKey read_api_key(base::ByteReader& in) {
  ApiKey key;
  api_key_layout(base::FieldReader{in}, key);
  return key;
}

}  // namespace lynxdb::metadata
