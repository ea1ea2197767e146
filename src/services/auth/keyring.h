// The API keys of a server or cluster, which live in its metadata.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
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
// At these limits a new personal token is refused, since ending one could cut off a shipper.
inline constexpr std::size_t kTokensMax = metadata::kApiKeysMax / 4;
inline constexpr std::size_t kTokensOfPersonMax = 20;
inline constexpr std::chrono::days kTokenLifetime{7};
inline constexpr std::chrono::days kTokenLifetimeMax{30};
// How long the old secret of a rotated key works.
inline constexpr std::chrono::hours kOverlap{24};
inline constexpr std::chrono::days kOverlapMax{30};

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
  // Oldest first, and without sessions and personal tokens.
  std::vector<metadata::ApiKeyPtr> list() const;

  // Of `wanted` count name, description, scope, is_root, indexes, sources, roles and expires_ns.
  // Errors: kInvalidArgument, kConflict (too many keys), kUnavailable.
  Result<IssuedKey> create(metadata::ApiKey wanted);
  // Errors: kNotFound, kConflict (it is the last root key), kUnavailable.
  Result<metadata::ApiKeyPtr> revoke(std::string_view id);
  // A new secret for `key`, one of list(). Its old ones end at `ends_ns`, or earlier if they were
  // to. Errors of both: kInvalidArgument, kConflict, kUnavailable.
  Result<IssuedKey> rotate(const metadata::ApiKey& key, std::int64_t ends_ns);
  Result<> end_old_secrets(const metadata::ApiKey& key);

  // Oldest first: those that have not been ended, of which some may have expired.
  std::vector<metadata::ApiKeyPtr> sessions() const;
  // `rights`: from rights_of(). `issuer`: of the provider. Errors: those of create().
  Result<IssuedKey> open_session(metadata::ApiKey rights, std::chrono::nanoseconds duration,
                                 std::string_view issuer);
  // Or a personal token. Errors: kNotFound, kUnavailable.
  Result<metadata::ApiKeyPtr> end_session(std::string_view id);
  // The same for one that is at hand, and may have ended already. Errors: kUnavailable.
  Result<> end(const metadata::ApiKey& session);

  // Oldest first: the personal tokens that have neither ended nor expired, of all or of one person.
  std::vector<metadata::ApiKeyPtr> tokens(std::string_view person = {}) const;
  // `token`: from read_token_request(). `maker`: the session, or the key by a proxy, of its owner.
  // Errors: those of create(); kForbidden if the session has ended meanwhile.
  Result<IssuedKey> create_token(metadata::ApiKey token, const metadata::ApiKey& maker);
  // The person's sessions and tokens that rest on a group which is not among `groups`.
  std::vector<metadata::ApiKeyPtr> outdated(std::string_view person,
                                            std::span<const std::string> groups) const;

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
  Result<> end_some_expired();
  Result<> end_surplus_sessions(std::string_view newcomer);
  Result<> propose(const metadata::Command& command);

  metadata::MetadataStore& metadata_;
  const base::Clock& clock_;
  base::Mutex mutex_;
  std::set<std::string> used_ GUARDED_BY(mutex_);  // Hashes.
};

}  // namespace lynxdb::auth
