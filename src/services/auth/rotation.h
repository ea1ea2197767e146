// The secrets of rotated keys. The stored key stays as it is, so it keeps its id, its rights and
// all that it owns. A record says which secrets open it, and until when.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/state.h"

namespace lynxdb::auth {

struct KeySecret {
  std::string hash;
  std::string prefix;
  std::int64_t ends_ns = 0;  // 0 for the current secret.
};

// Oldest first, so the first is that of the stored key. None if the key was never rotated.
std::vector<KeySecret> secrets_of(const metadata::Records& records, std::string_view key_id);

// The key that `token` opens, or null. It has that secret's prefix, and expires with it.
metadata::ApiKeyPtr key_opened_by(const metadata::State& state, std::string_view token);

// Makes `new_token`, unless it is empty, the current secret of `key`, and ends the old ones no
// later than `ends_ns`. The changes are refused if another rotation of the key comes first.
std::vector<metadata::RecordChange> rotation_changes(const metadata::State& state,
                                                     const metadata::ApiKey& key,
                                                     std::string_view new_token,
                                                     std::int64_t ends_ns, std::int64_t now_ns);

}  // namespace lynxdb::auth
