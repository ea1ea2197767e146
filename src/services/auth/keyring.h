// The API keys of a server or cluster, which live in its metadata.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/clock.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"

namespace lynxdb::auth {

// Sessions are keys, too, so they may take only a part of the room. At either limit the oldest
// ends.
inline constexpr std::size_t kSessionsMax = metadata::kApiKeysMax / 2;
inline constexpr std::size_t kSessionsOfPersonMax = 10;

// The only time that the server has the token.
struct IssuedKey {
  metadata::ApiKey key;
  std::string token;
};

// For the audit log: "key_0a1b 'shop' (ingest; indexes web, app)".
std::string describe(const metadata::ApiKey& key);

// Thread-safe. Reads look at this node's copy of the metadata and never wait. Changes block until
// they are agreed; after kUnavailable they may still come about.
class Keyring {
 public:
  // Both must outlive it.
  Keyring(metadata::MetadataStore& metadata, const base::Clock& clock)
      : metadata_(metadata), clock_(clock) {}

  // Null when there is none. Revoked and expired keys are found, too.
  metadata::ApiKeyPtr find(std::string_view token) const;
  // Oldest first, and without sessions.
  std::vector<metadata::ApiKeyPtr> list() const;

  // Of `wanted` count name, description, scope, is_root, indexes, sources, roles and expires_ns.
  // Errors: kInvalidArgument, kConflict (too many keys), kUnavailable.
  Result<IssuedKey> create(metadata::ApiKey wanted);
  // Errors: kNotFound, kConflict (it is the last root key), kUnavailable.
  Result<metadata::ApiKeyPtr> revoke(std::string_view id);

  // Oldest first: those that have not been ended, of which some may have expired.
  std::vector<metadata::ApiKeyPtr> sessions() const;
  // `rights`: from rights_of(). Errors: those of create().
  Result<IssuedKey> open_session(metadata::ApiKey rights, std::chrono::nanoseconds duration);
  // Errors: kNotFound, kUnavailable.
  Result<metadata::ApiKeyPtr> end_session(std::string_view id);

  // A root key that is not stored yet, and one try to store it. A try may succeed after it was
  // given up, so all tries are with the same key. False: it was to be the first key, and is not.
  IssuedKey draft_root() const;
  Result<bool> store_root(const metadata::ApiKey& key, bool only_as_first);

  // Keeps last_used_ns right to an hour: note_use() is quick, save_uses() proposes.
  void note_use(const metadata::ApiKey& key, std::int64_t now_ns) EXCLUDES(mutex_);
  void save_uses() EXCLUDES(mutex_);

 private:
  IssuedKey issue(metadata::ApiKey key, std::string_view id_mark = "key_") const;
  Result<> store(const metadata::CreateKey& command);
  Result<> end(const metadata::ApiKey& session);
  Result<> end_surplus_sessions(std::string_view newcomer);
  Result<> propose(const metadata::Command& command);

  metadata::MetadataStore& metadata_;
  const base::Clock& clock_;
  base::Mutex mutex_;
  std::set<std::string> used_ GUARDED_BY(mutex_);  // Hashes.
};

}  // namespace lynxdb::auth
