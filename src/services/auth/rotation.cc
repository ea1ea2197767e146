#include "services/auth/rotation.h"

#include <algorithm>
#include <memory>

#include "key_secrets.pb.h"
#include "services/auth/token.h"

namespace lynxdb::auth {
namespace {

constexpr const char* kKeySecretsKind = "_key_secrets";

// Null if the key is gone, as after a restore without keys.
metadata::ApiKeyPtr rotated_key(const metadata::State& state, const std::string& id) {
  const std::vector<KeySecret> secrets = secrets_of(state.records, id);
  const auto found = secrets.empty() ? state.keys.end() : state.keys.find(secrets.front().hash);
  return found != state.keys.end() && found->second->id == id ? found->second : nullptr;
}

}  // namespace

std::vector<KeySecret> secrets_of(const metadata::Records& records, std::string_view key_id) {
  std::vector<KeySecret> secrets;
  const metadata::RecordPtr record = records.find(kKeySecretsKind, key_id);
  if (stored::KeySecrets all; record != nullptr && all.ParseFromString(record->body))
    for (const auto& each : all.secrets())
      secrets.push_back({each.hash(), each.prefix(), each.ends_ns()});
  return secrets;
}

metadata::ApiKeyPtr key_opened_by(const metadata::State& state, std::string_view token) {
  const std::string hash = token_hash(token);
  const auto found = state.keys.find(hash);
  if (found != state.keys.end() && !state.records.find(kKeySecretsKind, found->second->id))
    return found->second;
  for (const metadata::RecordPtr& record : state.records.list(kKeySecretsKind)) {
    if (!record->body.contains(hash)) continue;
    const metadata::ApiKeyPtr key = rotated_key(state, record->name);
    for (const KeySecret& secret : secrets_of(state.records, record->name)) {
      if (key == nullptr || secret.hash != hash) continue;
      const auto opened = std::make_shared<metadata::ApiKey>(*key);
      opened->prefix = secret.prefix;
      if (secret.ends_ns != 0 && !key->has_expired(secret.ends_ns))
        opened->expires_ns = secret.ends_ns;
      return opened;
    }
  }
  return nullptr;
}

std::vector<metadata::RecordChange> rotation_changes(const metadata::State& state,
                                                     const metadata::ApiKey& key,
                                                     std::string_view new_token,
                                                     std::int64_t ends_ns, std::int64_t now_ns) {
  if (ends_ns <= now_ns) ends_ns = 1;  // Over for a node whose clock is behind, too.
  std::vector<KeySecret> secrets = secrets_of(state.records, key.id);
  if (secrets.empty()) secrets.push_back({key.hash, key.prefix});
  if (!new_token.empty())
    secrets.push_back({token_hash(new_token), std::string(token_prefix(new_token))});
  stored::KeySecrets all;
  for (const KeySecret& secret : secrets) {
    if (secret.ends_ns != 0 && secret.ends_ns <= now_ns && secret.hash != key.hash) continue;
    auto* const kept = all.add_secrets();
    kept->set_hash(secret.hash);
    kept->set_prefix(secret.prefix);
    if (&secret != &secrets.back())
      kept->set_ends_ns(secret.ends_ns == 0 ? ends_ns : std::min(secret.ends_ns, ends_ns));
  }
  const metadata::RecordPtr before = state.records.find(kKeySecretsKind, key.id);
  std::vector<metadata::RecordChange> changes = {
      {.record = {.kind = kKeySecretsKind, .name = key.id, .body = all.SerializeAsString()},
       .expected = before == nullptr ? 0 : before->revision}};
  for (const metadata::RecordPtr& record : state.records.list(kKeySecretsKind))
    if (record != before && !secrets_of(state.records, record->name).empty() &&
        rotated_key(state, record->name) == nullptr)
      changes.push_back({.action = metadata::RecordChange::Action::kDelete, .record = *record});
  return changes;
}

}  // namespace lynxdb::auth
