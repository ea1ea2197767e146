#include "services/auth/keyring.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

#include "platform/base/index_name.h"
#include "platform/base/random_id.h"
#include "services/auth/permission.h"
#include "services/auth/person.h"
#include "services/auth/rotation.h"
#include "services/auth/token.h"

namespace lynxdb::auth {
namespace {

using metadata::ApiKey;
using metadata::ApiKeyPtr;

constexpr std::size_t kTextBytesMax = 256;
constexpr std::size_t kPatternsMax = 64;

Error invalid(std::string message, std::string suggestion = "") {
  return {ErrorCode::kInvalidArgument, std::move(message), std::move(suggestion)};
}

Result<> check_text(std::string_view what, std::string_view text) {
  if (text.empty() || text.size() > kTextBytesMax)
    return invalid(fmt::format("{} must have 1 to {} bytes", what, kTextBytesMax));
  if (std::ranges::any_of(text, [](unsigned char c) { return c < ' ' || c == 0x7f; }))
    return invalid(fmt::format("{} must not contain control characters", what));
  if (holds_token(text)) return invalid(fmt::format("{} must not contain a key", what));
  return {};
}

Result<> check_bounds(const ApiKey& key) {
  if (std::max(key.indexes.size(), key.sources.size()) > kPatternsMax)
    return invalid(fmt::format("a key names at most {} indexes and as many sources", kPatternsMax),
                   "use a pattern such as web-*");
  for (const std::string& source : key.sources) TRY(check_text("a source", source));
  for (const std::string& index : key.indexes) {
    TRY(check_text("an index", index));
    std::string example = index;
    std::ranges::replace(example, '*', 'x');
    if (!base::is_index_name(example))
      return invalid(fmt::format("'{}' is not the name of an index", index),
                     "use letters, digits, '_', '.', '-' and '*', and give each index by itself");
  }
  return {};
}

Result<> check_wanted(const ApiKey& key, std::int64_t now_ns) {
  TRY(check_text("the name", key.name));
  if (key.has_expired(now_ns)) return invalid("the key's expiry date is in the past");
  // It could give itself a key without these limits, and the last one must not run out.
  if (key.is_root &&
      (key.is_bound() || key.expires_ns != 0 || key.scope != metadata::KeyScope::kFull))
    return invalid("a root key cannot be limited by scope, indexes, sources or an expiry date");
  return check_bounds(key);
}

// Next to a role, a binding would look like a limit on it, while a scope would add to it.
Result<> check_key_roles(const ApiKey& key) {
  if (!key.uses_roles()) return {};
  if (key.scope != metadata::KeyScope::kNone || key.is_bound() || key.is_root)
    return invalid("roles cannot be combined with a scope, indexes, sources or root",
                   "put the limits into the role");
  if (key.roles.empty() || key.roles.size() > kPatternsMax)
    return invalid(fmt::format("a key must have 1 to {} roles, or a scope", kPatternsMax));
  for (const std::string& role : key.roles) TRY(check_text("a role", role));
  return {};
}

std::vector<ApiKeyPtr> oldest_first(const metadata::State& state, const auto& is_wanted) {
  std::vector<ApiKeyPtr> keys;
  for (const auto& [hash, key] : state.keys)
    if (is_wanted(*key)) keys.push_back(key);
  std::ranges::sort(keys, {},
                    [](const ApiKeyPtr& key) { return std::tie(key->created_ns, key->id); });
  return keys;
}

bool is_open_for_person(const ApiKey& key) { return is_person(key) && !key.is_revoked(); }

// Nodes of the release before would accept a replaced secret, and take a token for a key.
Result<> check_level_for(std::string_view what, const metadata::State& state) {
  if (state.feature_level >= base::FeatureLevel::kLevel11) return {};
  return Error{ErrorCode::kConflict, fmt::format("{} needs feature level 11", what),
               "finish the upgrade of all nodes"};
}

bool is_full(const metadata::State& state) {
  return state.keys.size() >= metadata::kApiKeysMax &&
         std::none_of(state.keys.begin(), state.keys.end(),
                      [](const auto& entry) { return entry.second->is_revoked(); });
}

}  // namespace

std::string describe(const ApiKey& key) {
  std::string text =
      fmt::format("{} '{}' ({}", key.id, key.name, key.is_root ? "root" : to_string(key.scope));
  if (!key.indexes.empty()) text += fmt::format("; indexes {}", fmt::join(key.indexes, ", "));
  if (!key.sources.empty()) text += fmt::format("; sources {}", fmt::join(key.sources, ", "));
  if (!key.roles.empty()) text += fmt::format("; roles {}", fmt::join(key.roles, ", "));
  if (!key.groups.empty()) text += fmt::format("; groups {}", fmt::join(key.groups, ", "));
  return text + ")";
}

ApiKeyPtr Keyring::find(std::string_view token) const {
  return key_opened_by(*metadata_.state(), token);
}

std::vector<ApiKeyPtr> Keyring::list() const {
  return oldest_first(*metadata_.state(), [](const ApiKey& key) { return !is_person(key); });
}

IssuedKey Keyring::issue(ApiKey key, std::string_view id_mark) const {
  constexpr std::int64_t kMillisecondNs = 1'000'000;
  std::string token = make_token();
  key.hash = token_hash(token);
  key.id = std::string(id_mark) + base::random_id().substr(0, kKeyIdDigits);
  key.prefix = token_prefix(token);
  key.created_ns = clock_.wall_ns() / kMillisecondNs * kMillisecondNs;
  return {std::move(key), std::move(token)};
}

Result<> Keyring::propose(const metadata::Command& command) {
  Result<metadata::StatePtr> done = metadata_.propose(command);
  if (done) return {};
  Error error = std::move(done).error();
  if (error.code == ErrorCode::kConflict) return error;
  error.code = ErrorCode::kUnavailable;
  return std::move(error).in("keys cannot be changed now");
}

Result<> Keyring::store(const metadata::CreateKey& command) {
  // The first key must be the root key, or there would never be one.
  if (is_person(command.key) && metadata_.state()->keys.empty())
    return Error{ErrorCode::kUnavailable, "the server has not created its first key yet"};
  if (is_full(*metadata_.state()))
    if (const std::vector<ApiKeyPtr> open = sessions(); !open.empty()) TRY(end(*open.front()));
  return propose(command);
}

Result<IssuedKey> Keyring::create(ApiKey wanted) {
  TRY(check_key_roles(wanted));
  if (!wanted.description.empty()) TRY(check_text("the description", wanted.description));
  TRY(check_wanted(wanted, clock_.wall_ns()));
  IssuedKey issued = issue(std::move(wanted));
  TRY(store({.key = issued.key}));
  return issued;
}

Result<ApiKeyPtr> Keyring::revoke(std::string_view id) {
  for (const ApiKeyPtr& key : list()) {
    if (key->id != id) continue;
    TRY(propose(metadata::RevokeKey{.hash = key->hash, .time_ns = clock_.wall_ns()}));
    return key;
  }
  return Error{ErrorCode::kNotFound, fmt::format("no key has the id '{}'", id),
               "lynxdb keys list shows the ids"};
}

Result<IssuedKey> Keyring::rotate(const ApiKey& key, std::int64_t ends_ns) {
  const std::int64_t now_ns = clock_.wall_ns();
  TRY(check_level_for("rotating a key", *metadata_.state()));
  if (key.is_revoked() || key.has_expired(now_ns))
    return invalid("a key that is revoked or has expired cannot be rotated", "create a new one");
  if (std::chrono::nanoseconds(ends_ns - now_ns) > kOverlapMax)
    return invalid(fmt::format("the overlap can be at most {} days", kOverlapMax.count()));
  // One change that succeeded after its 503 would leave nobody with the root key.
  const bool takes_two_steps = key.is_root && ends_ns <= now_ns;
  if (takes_two_steps) ends_ns = now_ns + std::chrono::nanoseconds(kOverlap).count();
  IssuedKey issued{key, make_token()};
  TRY(propose(metadata::ChangeRecords{
      rotation_changes(*metadata_.state(), key, issued.token, ends_ns, now_ns)}));
  if (takes_two_steps) (void)end_old_secrets(key);  // The answer lists an old secret that is left.
  return issued;
}

Result<> Keyring::end_old_secrets(const ApiKey& key) {
  if (secrets_of(metadata_.state()->records, key.id).empty()) return {};
  return propose(
      metadata::ChangeRecords{rotation_changes(*metadata_.state(), key, "", 0, clock_.wall_ns())});
}

std::vector<ApiKeyPtr> Keyring::sessions() const {
  return oldest_first(*metadata_.state(),
                      [](const ApiKey& key) { return is_session(key) && !key.is_revoked(); });
}

// At the earliest time there is: what was revoked first is forgotten first, and ended sessions must
// not push revoked keys out.
Result<> Keyring::end(const ApiKey& session) {
  return propose(metadata::RevokeKey{.hash = session.hash, .time_ns = 1});
}

// More than one, so that they go faster than they come; few, as somebody is waiting.
Result<> Keyring::end_some_expired() {
  std::size_t left = 2;
  for (const ApiKeyPtr& key : oldest_first(*metadata_.state(), is_open_for_person)) {
    if (!key->has_expired(clock_.wall_ns())) continue;
    TRY(end(*key));
    if (--left == 0) break;
  }
  return {};
}

Result<> Keyring::end_surplus_sessions(std::string_view newcomer) {
  TRY(end_some_expired());
  std::vector<ApiKeyPtr> staying = sessions();
  std::erase_if(staying,
                [this](const ApiKeyPtr& key) { return key->has_expired(clock_.wall_ns()); });
  std::size_t of_all = staying.size();
  auto own = static_cast<std::size_t>(std::ranges::count(staying, newcomer, &ApiKey::name));
  for (const ApiKeyPtr& session : staying) {
    if (own < kSessionsOfPersonMax || session->name != newcomer) continue;
    TRY(end(*session));
    --own;
    --of_all;
  }
  for (const ApiKeyPtr& session : staying) {
    if (of_all-- < kSessionsMax) break;
    TRY(end(*session));
  }
  return {};
}

Result<IssuedKey> Keyring::open_session(ApiKey rights, std::chrono::nanoseconds duration,
                                        std::string_view issuer) {
  rights.expires_ns = clock_.wall_ns() + duration.count();
  if (metadata_.state()->feature_level < base::FeatureLevel::kLevel11) rights.memberships.reset();
  TRY(check_wanted(rights, clock_.wall_ns()));
  TRY(end_surplus_sessions(rights.name));
  IssuedKey issued = issue(std::move(rights), kSessionMark);
  issued.key.id += provider_mark(issuer);
  TRY(store({.key = issued.key}));
  return issued;
}

Result<ApiKeyPtr> Keyring::end_session(std::string_view id) {
  for (const ApiKeyPtr& session : oldest_first(*metadata_.state(), is_open_for_person)) {
    if (session->id != id) continue;
    TRY(end(*session));
    return session;
  }
  return Error{ErrorCode::kNotFound, fmt::format("no session has the id '{}'", id),
               "lynxdb keys sessions shows the ids"};
}

std::vector<ApiKeyPtr> Keyring::tokens(std::string_view person) const {
  return oldest_first(*metadata_.state(), [&, now_ns = clock_.wall_ns()](const ApiKey& key) {
    return is_personal_token(key) && !key.is_revoked() && !key.has_expired(now_ns) &&
           (person.empty() || key.name == person);
  });
}

Result<IssuedKey> Keyring::create_token(ApiKey token, const ApiKey& maker) {
  TRY(check_level_for("a personal token", *metadata_.state()));
  const std::int64_t now_ns = clock_.wall_ns();
  if (token.expires_ns == 0)
    token.expires_ns = now_ns + std::chrono::nanoseconds(kTokenLifetime).count();
  if (std::chrono::nanoseconds(token.expires_ns - now_ns) > kTokenLifetimeMax)
    return invalid(fmt::format("a token can last at most {} days", kTokenLifetimeMax.count()),
                   "for a client that runs longer, ask for an API key");
  TRY(check_text("the description", token.description));
  if (!token.roles.empty()) TRY(check_key_roles(token));
  TRY(check_wanted(token, now_ns));
  if (tokens(token.name).size() >= kTokensOfPersonMax || tokens().size() >= kTokensMax)
    return Error{ErrorCode::kConflict,
                 fmt::format("a person can have {} tokens, and all people together {}",
                             kTokensOfPersonMax, kTokensMax),
                 "revoke one first; lynxdb keys tokens lists yours"};
  TRY(end_some_expired());
  IssuedKey issued = issue(std::move(token), kTokenMark);
  issued.key.id += provider_mark_of(maker);
  TRY(store({.key = issued.key}));
  if (!is_session(maker) || std::ranges::count(sessions(), maker.id, &ApiKey::id) > 0)
    return issued;
  TRY(end(issued.key));  // Whoever ended the session meanwhile may not have seen this token.
  return Error{ErrorCode::kForbidden, "the session has ended", "sign in again"};
}

std::vector<ApiKeyPtr> Keyring::outdated(std::string_view person,
                                         std::span<const std::string> groups) const {
  return oldest_first(*metadata_.state(), [&](const ApiKey& key) {
    return key.name == person && is_open_for_person(key) && has_left_group(key, groups);
  });
}

IssuedKey Keyring::draft_root() const { return issue({.name = "root", .is_root = true}); }

Result<bool> Keyring::store_root(const ApiKey& key, bool only_as_first) {
  const metadata::StatePtr state = metadata_.state();
  if (state->keys.contains(key.hash)) return true;
  if (only_as_first && !state->keys.empty()) return false;
  TRY(store({.key = key, .only_as_first = only_as_first}));
  return true;
}

void Keyring::note_use(const ApiKey& key, std::int64_t now_ns) {
  if (std::chrono::nanoseconds(now_ns - key.last_used_ns) < std::chrono::hours(1)) return;
  const base::MutexLock lock(mutex_);
  used_.insert(key.hash);
}

void Keyring::save_uses() {
  metadata::NoteKeyUse command{.time_ns = clock_.wall_ns()};
  {
    const base::MutexLock lock(mutex_);
    command.hashes.assign(used_.begin(), used_.end());
    used_.clear();
  }
  // After a failure the key's next request notes it again.
  if (!command.hashes.empty()) (void)propose(command);
}

}  // namespace lynxdb::auth
