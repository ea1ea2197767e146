// A node's private key and the certificates that it trusts, kept in step with the object store and
// saved under DATA_DIR/trust, so that the node can restart while the store is down.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/rpc/cluster_tls.h"
#include "cluster/rpc/node_certificate.h"
#include "node/trust/trust_layout.h"
#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/result.h"
#include "platform/io/file.h"
#include "platform/io/object_store.h"

namespace lynxdb::node {

// What the metadata says about a node's cluster.
struct Roster {
  std::string cluster_id{};                      // "" while it is unknown.
  std::optional<std::set<std::string>> nodes{};  // Their hashed_node_name().
  bool includes_self = false;                    // This data directory, not just its name.
  bool leads = false;
};

// For one thread. Copies are snapshots that other threads may read.
class Keyring {
 public:
  // A certificate that has left the store stays trusted this long, so that one bad listing is
  // harmless. The longer time applies if that would cut off a member.
  static constexpr std::chrono::seconds kDropDelay{1};
  static constexpr std::chrono::seconds kLastDropDelay{60};
  static constexpr std::chrono::hours kJoiningLifetime{1};
  // A TLS handshake lists them all, and has room for about 1,300.
  static constexpr std::size_t kTrustedMax = 1000;

  // The pointers must outlive the keyring.
  struct Options {
    io::FileSystem* files = nullptr;
    io::ObjectStore* objects = nullptr;
    const base::Clock* clock = &base::real_clock();
    std::string data_dir;
    std::string node_name;
    base::Log log = [](base::Severity, std::string_view) {};
  };

  static std::string directory(const std::string& data_dir) { return data_dir + "/trust"; }
  // Creates a key if there is none or it is damaged. Does not use the store. Errors: kIo.
  static Result<Keyring> open(Options options);
  // Writes nothing. Errors: kNotFound, kCorruption, kIo.
  static Result<Keyring> read(Options options);

  // Publishes this node's certificates, and trusts those in the store. If its own was deleted, that
  // key is revoked and a rotation begins. Errors: the store's, kIo. Only a complete listing
  // reduces trust.
  Result<> refresh(const Roster& roster);
  // Only reads the store.
  Result<> learn(const Roster& roster);
  // Whether a certificate waits to be dropped by a later refresh().
  bool has_doubts() const { return !missing_since_.empty(); }

  // Files this node's certificate under its cluster, and deletes replaced and abandoned ones.
  // `roster` must have been read from the leader after the last refresh(). Errors: the store's.
  Result<> tidy(const Roster& roster);
  bool is_untidy(const Roster& roster) const;

  // The next refresh() publishes a new key, which is used from finish_rotation() on. Errors: kIo.
  Result<> begin_rotation();
  Result<> finish_rotation();
  bool is_rotating() const { return next_.has_value(); }
  // "" until that key is published.
  std::string next_id() const;

  const std::string& id() const { return key_.certificate.id; }
  bool is_published() const { return trusted_.contains(id()); }
  const TrustListing& listing() const { return listing_; }
  cluster::TlsMaterial material() const { return material_with(key_); }
  // Requires is_rotating().
  cluster::TlsMaterial next_material() const { return material_with(*next_); }

 private:
  struct Trusted {
    std::string node;
    std::string pem;
  };

  Keyring(Options options, cluster::NodeKey key);
  Result<> load_trusted();
  Result<> save_trusted();
  Result<> publish(const cluster::NodeKey& key, std::string_view group);
  bool is_listed(const cluster::NodeKey& key, const Roster& roster) const;
  Result<> trust_listed(const Roster& roster);
  void drop_unlisted(const Roster& roster);
  bool must_move(const Roster& roster) const;
  std::vector<std::string> obsolete_keys(const Roster& roster) const;
  cluster::TlsMaterial material_with(const cluster::NodeKey& key) const;

  Options options_;
  std::string own_node_;
  cluster::NodeKey key_;
  std::optional<cluster::NodeKey> next_;
  std::map<std::string, Trusted> trusted_;  // By id. Has key_ once that was published.
  bool is_saved_ = true;
  TrustListing listing_;
  std::map<std::string, base::Clock::Monotonic> missing_since_;  // By id.
  std::map<std::string, base::Clock::Monotonic> joining_since_;  // By id.
  std::set<std::string> reported_;                               // Keys of damaged objects.
};

}  // namespace lynxdb::node
