// A node's dispatcher of alerts. Only one node sends at a time, so each asks the others how the
// receivers are, and `status` gives the same answer everywhere.
#pragma once

#include <functional>
#include <string>
#include <vector>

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
  };

  Receivers(Parts parts, const config::ClusterConfig& cluster);
  ~Receivers() { stop(); }
  Receivers(const Receivers&) = delete;
  Receivers& operator=(const Receivers&) = delete;

  notify::Dispatcher& dispatcher() { return dispatcher_; }

  void reload(const config::ServerConfig& config) { dispatcher_.configure(config.alerts); }
  // In a cluster, calls ask_other_nodes() regularly.
  void start();
  void ask_other_nodes() EXCLUDES(mutex_);
  // Once no more requests arrive. No callback of the dispatcher runs afterwards. Idempotent.
  void stop();

  // Sends a test message on another thread, then calls `done`. False if too many are running.
  bool try_test(std::string receiver, std::function<void(Result<notify::Outcome>)> done);

  ReceiverReport report() const;
  // What other nodes contribute is a few seconds old.
  ReceiverOverview overview() const EXCLUDES(mutex_);
  void write_status(event::JsonWriter& out) const;
  void write_metrics(metrics::MetricsText& out) const;

 private:
  const std::string node_name_;
  const bool can_evaluate_;
  const messages::Messenger& messenger_;
  mutable base::Mutex mutex_;
  std::vector<ReceiverReport> others_ GUARDED_BY(mutex_);
  notify::Dispatcher dispatcher_;
  base::ThreadPool tests_;
  base::PeriodicThread asker_;
};

}  // namespace lynxdb::alerting
