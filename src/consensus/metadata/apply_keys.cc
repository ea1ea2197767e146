// What the commands on API keys change.
#include <algorithm>
#include <memory>
#include <string>

#include "consensus/metadata/apply_cluster.h"

namespace lynxdb::metadata {
namespace {

Result<> forget_oldest_revoked(ApiKeys& keys) {
  ApiKeyPtr oldest;
  for (const auto& [hash, key] : keys)
    if (key->is_revoked() && (oldest == nullptr || key->revoked_ns < oldest->revoked_ns))
      oldest = key;
  if (oldest == nullptr)
    return conflict("there are " + std::to_string(kApiKeysMax) + " keys already: revoke one first");
  keys.erase(oldest->hash);
  return {};
}

// Older states keep the key as it was.
ApiKey& own_copy(ApiKeyPtr& key) {
  const auto copy = std::make_shared<ApiKey>(*key);
  key = copy;
  return *copy;
}

}  // namespace

Result<> change(State& state, const CreateKey& command) {
  if (state.feature_level < base::FeatureLevel::kKeys)
    return conflict("API keys need feature level 4");
  if (command.key.uses_roles() && state.feature_level < base::FeatureLevel::kLevel9)
    return conflict("roles need feature level 9");
  if (command.key.memberships && state.feature_level < base::FeatureLevel::kLevel11)
    return conflict("memberships need feature level 11");
  if (command.only_as_first && !state.keys.empty()) return conflict("there is a key already");
  if (state.keys.contains(command.key.hash)) return conflict("this key already exists");
  if (state.keys.size() >= kApiKeysMax) TRY(forget_oldest_revoked(state.keys));
  state.keys[command.key.hash] = std::make_shared<const ApiKey>(command.key);
  return {};
}

Result<> change(State& state, const RevokeKey& command) {
  const auto roots = std::count_if(state.keys.begin(), state.keys.end(), [](const auto& entry) {
    return entry.second->is_root && !entry.second->is_revoked();
  });
  ApiKeyPtr* const key = state.keys.edit(command.hash);
  if (key == nullptr || (*key)->is_revoked()) return {};
  if ((*key)->is_root && roots == 1) return conflict("this is the last root key");
  own_copy(*key).revoked_ns = std::max<std::int64_t>(command.time_ns, 1);
  return {};
}

Result<> change(State& state, const NoteKeyUse& command) {
  for (const std::string& hash : command.hashes) {
    ApiKeyPtr* const key = state.keys.edit(hash);
    if (key != nullptr && (*key)->last_used_ns < command.time_ns)
      own_copy(*key).last_used_ns = command.time_ns;
  }
  return {};
}

}  // namespace lynxdb::metadata
