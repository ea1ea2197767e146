// A node's dispatcher of alerts, with the receivers of its configuration and of the catalog. Only
// one node sends at a time, so each asks the others how the receivers are, and `status` gives the
// same answer everywhere.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "data/event/json_writer.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"
#include "platform/base/thread_pool.h"
#include "platform/config/server_config.h"
#include "platform/metrics/metrics_text.h"
#include "services/alerting/receiver_report.h"
#include "services/messages/messenger.h"
#include "services/notify/dispatcher.h"

namespace lynxdb::alerting {

// Thread-safe.
class Receivers {
 public:
  struct Parts {
    messages::Messenger& messenger;
    const base::Clock& clock;
    base::Log log;
    std::string node_name;
    // See notify::DispatcherOptions. Called from the first reload() until stop().
    std::function<bool()> may_send;
    const metadata::MetadataStore& metadata;
  };

  Receivers(Parts parts, const config::ClusterConfig& cluster);
  ~Receivers() { stop(); }

  notify::Dispatcher& dispatcher() { return dispatcher_; }

  void reload(const config::ServerConfig& config) EXCLUDES(sync_mutex_);
  // Gives the dispatcher the current definitions. Not from one of its callbacks.
  void sync() EXCLUDES(sync_mutex_);
  // Calls sync() regularly, and in a cluster ask_other_nodes().
  void start();
  void ask_other_nodes() EXCLUDES(mutex_);
  // Once no more requests arrive. No callback of the dispatcher runs afterwards. Idempotent.
  void stop();

  // Sends a test message on another thread, then calls `done`. False if too many are running. A
  // restricted audience runs one at a time, so that it cannot occupy all threads.
  bool try_test(const std::string& audience, std::string receiver,
                std::function<void(Result<notify::Outcome>)> done) EXCLUDES(mutex_);

  ReceiverReport report() const;
  // What other nodes contribute is a few seconds old.
  ReceiverOverview overview() const EXCLUDES(mutex_);
  void write_status(event::JsonWriter& out) const;
  // Without `shows_names`, the receivers of teams are left out.
  void write_metrics(metrics::MetricsText& out, bool shows_names) const;

 private:
  const std::string node_name_;
  const bool can_evaluate_;
  const messages::Messenger& messenger_;
  const metadata::MetadataStore& metadata_;
  base::Mutex sync_mutex_;  // Held while the dispatcher is configured, which can block.
  config::AlertsConfig configured_ GUARDED_BY(sync_mutex_);
  std::optional<std::uint64_t> synced_revision_ GUARDED_BY(sync_mutex_);
  mutable base::Mutex mutex_;
  std::set<std::string> testing_ GUARDED_BY(mutex_);  // Audiences.
  std::vector<ReceiverReport> others_ GUARDED_BY(mutex_);
  notify::Dispatcher dispatcher_;
  base::ThreadPool tests_;
  base::PeriodicThread asker_;
  base::PeriodicThread syncer_;
};

}  // namespace lynxdb::alerting
