#include "node/trust/keyring.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "platform/base/check.h"
#include "platform/io/whole_file.h"

namespace lynxdb::node {
namespace {

// Precedes each certificate in peers.pem, followed by the node's hashed name.
constexpr std::string_view kPeerLabel = "node ";

std::string key_file(const std::string& data_dir) {
  return Keyring::directory(data_dir) + "/key.pem";
}

std::string peers_file(const std::string& data_dir) {
  return Keyring::directory(data_dir) + "/peers.pem";
}

Result<> save_key(const Keyring::Options& options, const cluster::NodeKey& key) {
  TRY(options.files->create_directories(Keyring::directory(options.data_dir)));
  return io::replace_file(*options.files, key_file(options.data_dir),
                          key.private_pem + key.certificate.pem);
}

bool is_damaged_file(const Error& error) {
  return error.code == ErrorCode::kCorruption || error.code == ErrorCode::kOutOfBudget;
}

}  // namespace

Keyring::Keyring(Options options, cluster::NodeKey key)
    : options_(std::move(options)),
      own_node_(hashed_node_name(options_.node_name)),
      key_(std::move(key)) {}

Result<Keyring> Keyring::read(Options options) {
  const std::string text = TRY(
      io::read_file(*options.files, key_file(options.data_dir), cluster::kNodeCertificateBytesMax));
  cluster::NodeKey key = TRY(cluster::parse_node_key(text));
  Keyring keyring(std::move(options), std::move(key));
  TRY(keyring.load_trusted());
  return keyring;
}

Result<Keyring> Keyring::open(Options options) {
  Result<Keyring> found = read(options);
  if (found) return found;
  if (is_damaged_file(found.error()))
    options.log(base::Severity::kWarning,
                fmt::format("{} is damaged ({}): creating a new key", key_file(options.data_dir),
                            found.error().message));
  else if (found.error().code != ErrorCode::kNotFound)
    return found;
  cluster::NodeKey key = TRY(cluster::generate_node_key());
  TRY(save_key(options, key));
  Keyring keyring(std::move(options), std::move(key));
  TRY(keyring.load_trusted());
  return keyring;
}

// What is damaged comes back from the store.
Result<> Keyring::load_trusted() {
  const std::string path = peers_file(options_.data_dir);
  const Result<std::string> text =
      io::read_file(*options_.files, path, kTrustedMax * cluster::kNodeCertificateBytesMax);
  if (!text) {
    if (text.error().code == ErrorCode::kNotFound || is_damaged_file(text.error())) return {};
    return text.error();
  }
  for (std::string_view rest = *text; !rest.empty();) {
    const std::string_view entry = rest.substr(0, rest.find(kPeerLabel, 1));
    rest.remove_prefix(entry.size());
    Result<cluster::NodeCertificate> certificate = cluster::parse_node_certificate(entry);
    if (certificate && entry.starts_with(kPeerLabel))
      trusted_[certificate->id] = {std::string(entry.substr(kPeerLabel.size(), own_node_.size())),
                                   std::move(certificate->pem)};
    else
      is_saved_ = false;
  }
  if (!is_saved_)
    options_.log(base::Severity::kWarning,
                 path + " is damaged: reading the certificates from the object store again");
  return {};
}

Result<> Keyring::save_trusted() {
  if (is_saved_) return {};
  std::string text;
  for (const auto& [id, trusted] : trusted_)
    text += fmt::format("{}{}\n{}", kPeerLabel, trusted.node, trusted.pem);
  TRY(options_.files->create_directories(directory(options_.data_dir)));
  TRY(io::replace_file(*options_.files, peers_file(options_.data_dir), text));
  is_saved_ = true;
  return {};
}

Result<> Keyring::publish(const cluster::NodeKey& key, std::string_view group) {
  const PublishedCertificate published{std::string(group), own_node_, key.certificate.id, 0};
  return options_.objects->put(published.key(), key.certificate.pem);
}

bool Keyring::is_listed(const cluster::NodeKey& key, const Roster& roster) const {
  return std::ranges::any_of(listing_.certificates, [&](const PublishedCertificate& published) {
    return published.id == key.certificate.id &&
           published.size_bytes == key.certificate.pem.size() &&
           (published.group == kJoiningGroup || published.group == roster.cluster_id);
  });
}

Result<> Keyring::refresh(const Roster& roster) {
  listing_ = TRY(list_trust(*options_.objects));
  if (is_published() && !next_ && !is_listed(key_, roster)) {
    options_.log(base::Severity::kWarning,
                 "the certificate of this node is no longer in the object store: rotating its key");
    TRY(begin_rotation());
  }
  const cluster::NodeKey& newest = next_ ? *next_ : key_;
  if (!is_listed(newest, roster)) {
    TRY(publish(newest, kJoiningGroup));
    // Of two nodes that start together, at least one then sees the other.
    listing_ = TRY(list_trust(*options_.objects));
  }
  // One certificate that cannot be read must not hold up the revocation of others.
  Result<> learned = trust_listed(roster);
  // A listing that lacks what this node has put there proves nothing.
  if (is_listed(newest, roster)) drop_unlisted(roster);

  std::map<std::string, base::Clock::Monotonic> joining;
  for (const PublishedCertificate& published : listing_.certificates)
    if (published.group == kJoiningGroup)
      joining[published.id] =
          joining_since_.try_emplace(published.id, options_.clock->monotonic()).first->second;
  joining_since_ = std::move(joining);
  TRY(save_trusted());
  return learned;
}

Result<> Keyring::learn(const Roster& roster) {
  listing_ = TRY(list_trust(*options_.objects));
  return trust_listed(roster);
}

Result<> Keyring::trust_listed(const Roster& roster) {
  std::set<std::string> damaged;
  for (const PublishedCertificate& published : listing_.certificates) {
    if (!published.counts_for(roster.cluster_id) || trusted_.contains(published.id)) continue;
    if (trusted_.size() >= kTrustedMax)
      return Error{ErrorCode::kOutOfBudget,
                   fmt::format("there are more than {} certificates under trust/", kTrustedMax),
                   "delete those of clusters that no longer exist"};
    Result<cluster::NodeCertificate> certificate = fetch_certificate(*options_.objects, published);
    if (certificate) {
      trusted_[published.id] = {published.node, std::move(certificate->pem)};
      is_saved_ = false;
    } else if (certificate.error().code == ErrorCode::kCorruption) {
      damaged.insert(published.key());
      if (!reported_.contains(published.key()))
        options_.log(base::Severity::kWarning,
                     fmt::format("ignoring {} in the object store: {}; delete it", published.key(),
                                 certificate.error().message));
    } else if (certificate.error().code != ErrorCode::kNotFound) {
      return std::move(certificate).error();
    } else {
      // It has just been moved or deleted, and the next refresh, which comes soon, will tell.
      missing_since_.try_emplace(published.id, options_.clock->monotonic());
    }
  }
  reported_ = std::move(damaged);
  return {};
}

void Keyring::drop_unlisted(const Roster& roster) {
  std::set<std::string> ids{id()};
  std::set<std::string> nodes;
  for (const PublishedCertificate& published : listing_.certificates) {
    if (!published.counts_for(roster.cluster_id)) continue;
    ids.insert(published.id);
    nodes.insert(published.node);
  }
  const base::Clock::Monotonic now = options_.clock->monotonic();
  std::map<std::string, base::Clock::Monotonic> missing;
  for (const auto& [id, since] : missing_since_)
    if (ids.contains(id) && !trusted_.contains(id) && now - since < kLastDropDelay)
      missing[id] = since;
  for (auto next = trusted_.begin(); next != trusted_.end();) {
    const auto current = next++;
    const auto& [id, trusted] = *current;
    if (ids.contains(id)) continue;
    const base::Clock::Monotonic since = missing_since_.try_emplace(id, now).first->second;
    const bool is_last =
        !nodes.contains(trusted.node) && (!roster.nodes || roster.nodes->contains(trusted.node));
    if (now - since < (is_last ? kLastDropDelay : kDropDelay)) {
      missing[id] = since;
      continue;
    }
    options_.log(base::Severity::kInfo, "certificate " + id + " is no longer trusted");
    trusted_.erase(current);
    is_saved_ = false;
  }
  missing_since_ = std::move(missing);
}

bool Keyring::must_move(const Roster& roster) const {
  return roster.includes_self && joining_since_.contains(id());
}

std::vector<std::string> Keyring::obsolete_keys(const Roster& roster) const {
  std::vector<std::string> keys;
  if (!roster.includes_self || !roster.nodes) return keys;
  const base::Clock::Monotonic now = options_.clock->monotonic();
  for (const PublishedCertificate& published : listing_.certificates) {
    if (published.id == id() || (next_ && published.id == next_->certificate.id)) continue;
    const bool is_member = published.group == roster.cluster_id;
    const bool is_replaced = is_member && published.node == own_node_;
    const bool is_removed = is_member && !roster.nodes->contains(published.node);
    const auto since = joining_since_.find(published.id);
    const bool is_abandoned = published.group == kJoiningGroup && since != joining_since_.end() &&
                              now - since->second >= kJoiningLifetime;
    if (is_replaced || (roster.leads && (is_removed || is_abandoned)))
      keys.push_back(published.key());
  }
  return keys;
}

bool Keyring::is_untidy(const Roster& roster) const {
  return must_move(roster) || !obsolete_keys(roster).empty();
}

Result<> Keyring::tidy(const Roster& roster) {
  std::vector<std::string> keys = obsolete_keys(roster);
  if (must_move(roster)) {
    TRY(publish(key_, roster.cluster_id));
    // The node may have had another name when it published it.
    for (const PublishedCertificate& published : listing_.certificates)
      if (published.group == kJoiningGroup && published.id == id()) keys.push_back(published.key());
  }
  if (keys.empty()) return {};
  return options_.objects->remove(keys);
}

Result<> Keyring::begin_rotation() {
  if (!next_) next_ = TRY(cluster::generate_node_key());
  return {};
}

std::string Keyring::next_id() const {
  return next_ && trusted_.contains(next_->certificate.id) ? next_->certificate.id : "";
}

Result<> Keyring::finish_rotation() {
  LYNXDB_CHECK(next_.has_value());
  TRY(save_trusted());
  TRY(save_key(options_, *next_));
  key_ = *std::exchange(next_, std::nullopt);
  return {};
}

cluster::TlsMaterial Keyring::material_with(const cluster::NodeKey& key) const {
  cluster::TlsMaterial material{.cert_chain = key.certificate.pem,
                                .key = key.private_pem,
                                .authorities = key.certificate.pem,
                                .is_automatic = true,
                                .trusted_ids = {key.certificate.id}};
  for (const auto& [id, trusted] : trusted_)
    if (material.trusted_ids.insert(id).second) material.authorities += trusted.pem;
  return material;
}

}  // namespace lynxdb::node
