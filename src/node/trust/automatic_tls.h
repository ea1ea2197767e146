// Mutual TLS on the cluster port without configuration: whoever can write to the object store is
// trusted. docs/decisions/040-bucket-trust.md explains the rules.
//
// One thread talks to the store and another to the other nodes, so that an outage of either does
// not hold up the other.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/membership/metadata_engine.h"
#include "cluster/rpc/cluster_tls.h"
#include "node/cluster/node_log.h"
#include "node/trust/keyring.h"
#include "node/trust/peer_handshakes.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"
#include "platform/base/runtime.h"
#include "platform/config/server_config.h"
#include "platform/io/object_store.h"

namespace lynxdb::node {

// Thread-safe, except for stop().
class AutomaticTls {
 public:
  // Keeps `tls` up to date until stop(). Waits briefly for the store. All arguments must outlive
  // the result. Errors: kIo, from the data directory.
  static Result<std::unique_ptr<AutomaticTls>> start(const config::ServerConfig& config,
                                                     io::FileSystem& files,
                                                     io::ObjectStore& objects,
                                                     cluster::ClusterTlsPtr tls,
                                                     const NodeLog& log);
  ~AutomaticTls() { stop(); }

  // Before this node creates that cluster, so that no node of 0.11.0 ever opens its port. Errors:
  // the store's.
  Result<> prepare_founding(const std::string& cluster_id);
  // Whether a node runs at this address that may belong to a cluster, even if no call reaches it.
  bool may_be_member(const std::string& address) const;
  // Once the cluster is formed. Both arguments must be usable until stop().
  void set_metadata(cluster::MetadataEngine& metadata) EXCLUDES(mutex_);
  void set_lease_check(std::function<bool()> has_lease) EXCLUDES(mutex_);

  // What a node that is starting has to know.
  struct Admission {
    bool is_ready = false;      // It may register. A former member always may.
    bool is_published = false;  // Until then, the cluster port must not be opened.
    std::optional<Error> store_error{};
    std::optional<Error> refusal{};  // The other nodes have another store.
    std::string obstacle{};          // Why a handshake keeps failing.
  };
  Admission admission() const EXCLUDES(mutex_);

  // Idempotent.
  void stop();

 private:
  using Targets = std::vector<PeerHandshakes::Target>;

  // What both threads know.
  struct Shared {
    std::shared_ptr<const Keyring> keyring{};
    std::optional<Error> store_error{};
    std::optional<base::SteadyTime> refreshed{};  // When the last finished refresh began.
    std::string accepted_id{};  // Of the next key, once the other nodes accept it.
    cluster::MetadataEngine* metadata = nullptr;
    std::function<bool()> has_lease{};

    const TrustListing* listing() const {
      return refreshed && !store_error ? &keyring->listing() : nullptr;
    }
  };

  AutomaticTls(const config::ServerConfig& config, io::FileSystem& files, io::ObjectStore& objects,
               cluster::ClusterTlsPtr tls, const NodeLog& log, Keyring keyring,
               std::string cluster_id);

  Shared shared() const EXCLUDES(mutex_);
  // Applies a change, and passes its effect on to `tls_`.
  void update(const std::function<void(Shared&)>& change) EXCLUDES(mutex_);

  // On the store's thread (automatic_tls.cc).
  void tend_store();
  bool is_refresh_due(const Shared& shared);
  Roster roster_of(const Shared& shared, const metadata::State* state) const;
  Result<> rotate(const Shared& shared);
  Result<> tidy_store(const Shared& shared);
  void save_closed_port(const metadata::State* state);

  // On the peers' thread (automatic_tls_peers.cc).
  void tend_peers();
  void greet_seeds();
  Targets targets_of(const Shared& shared) const;
  void offer_next_key(const Shared& shared, const Targets& targets);
  void judge_peers(const Shared& shared);
  void judge_admission(const Shared& shared);

  const config::ServerConfig& config_;
  io::FileSystem& files_;
  io::ObjectStore& objects_;
  const cluster::ClusterTlsPtr tls_;
  const NodeLog& log_;
  const std::string former_cluster_id_;  // From the data directory; "" for a new node.
  std::atomic<bool> stopping_{false};

  // The store's thread.
  Keyring keyring_;
  base::SteadyTime next_refresh_{};
  base::SteadyTime next_file_check_{};
  base::SteadyTime budget_time_{};  // Limits the refreshes that handshakes cause.
  std::uint64_t handshakes_seen_ = 0;
  std::string news_seen_;
  std::optional<base::SteadyTime> failing_since_;
  bool has_reported_failure_ = false;
  bool has_saved_port_ = false;

  // The peers' thread.
  PeerHandshakes handshakes_;
  std::set<std::string> members_;  // Addresses that the seeds have named.
  base::SteadyTime next_greeting_{};
  base::SteadyTime next_offer_{};
  base::SteadyTime leased_at_ = base::steady_now();
  std::optional<base::SteadyTime> rotating_since_;
  std::map<std::string, std::string> reported_;  // By address.

  mutable base::Mutex mutex_;
  base::CondVar changed_;
  Shared shared_ GUARDED_BY(mutex_);
  Admission admission_ GUARDED_BY(mutex_);
  std::vector<base::Problem> problems_ GUARDED_BY(mutex_);

  base::Problems::Registration registration_;
  base::PeriodicThread store_thread_;
  base::PeriodicThread peers_thread_;
};

// How a command on a stopped node can reach the others. Null if the node has no key. Writes
// nothing.
cluster::ClusterTlsPtr offline_credentials(const config::ServerConfig& config,
                                           io::FileSystem& files, io::ObjectStore& objects);

}  // namespace lynxdb::node
