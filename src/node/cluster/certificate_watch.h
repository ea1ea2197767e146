// The certificates of a cluster while it runs: renewed files are read, and people are told in time,
// with the node and the file, which one runs out or keeps nodes apart.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/rpc/cluster_tls.h"
#include "cluster/rpc/tls_probe.h"
#include "consensus/metadata/metadata_store.h"
#include "node/cluster/certificate_fault.h"
#include "node/cluster/node_log.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"
#include "platform/config/server_config.h"

namespace lynxdb::node {

// Thread-safe.
class CertificateWatch {
 public:
  // Begins at once: a node may wait for a cluster that certificates keep it from. All must outlive
  // it. `tls`: if null or automatic, there is nothing to watch.
  CertificateWatch(const config::ServerConfig& config, cluster::ClusterTlsPtr tls,
                   const NodeLog& log);

  // From here on the nodes of the cluster are looked at, before that its seeds. It must live until
  // stop().
  void set_metadata(const metadata::MetadataStore& metadata) EXCLUDES(mutex_);

  // Until the node's certificate runs out, as far as that is known.
  std::optional<double> days_left(const metadata::NodeEntry& node) const EXCLUDES(mutex_);
  // Of those that ran out or keep this node from others.
  CertificateFaults faults(const metadata::State& state) const EXCLUDES(mutex_);
  // As server::ClusterStatus::tls.
  std::string kind() const;
  // Looks at the files now, not only in a while.
  void read_files() EXCLUDES(mutex_);
  // Idempotent.
  void stop();

 private:
  struct Node {
    std::string name;  // "" of a seed.
    std::string address;
  };

  // What was last found at another node, and told.
  struct Look {
    std::string name;
    std::string problem;
    bool is_fine = false;
    std::chrono::steady_clock::time_point at;
  };

  std::chrono::milliseconds step();
  void warn_of_end();
  void look_at(const Node& node) EXCLUDES(mutex_);
  void keep(const std::string& address, const std::optional<cluster::TlsPeer>& peer)
      EXCLUDES(mutex_);
  bool has_ended(const std::string& address) const EXCLUDES(mutex_);
  std::vector<Node> others() const EXCLUDES(mutex_);

  const config::ServerConfig& config_;
  const bool is_automatic_;
  const cluster::ClusterTlsPtr tls_;
  const NodeLog& log_;
  const std::string own_address_;
  std::atomic<bool> stopping_{false};

  // The thread's.
  std::optional<std::int64_t> warned_days_;  // Until its own runs out, when it last said so.
  std::map<std::string, Look> looks_;        // By address.

  mutable base::Mutex mutex_;
  const metadata::MetadataStore* metadata_ GUARDED_BY(mutex_) = nullptr;
  std::map<std::string, cluster::TlsPeer> seen_ GUARDED_BY(mutex_);  // Of others: by address.
  std::string wrong_files_ GUARDED_BY(mutex_);                       // What was said of them.
  base::PeriodicThread thread_;
};

}  // namespace lynxdb::node
