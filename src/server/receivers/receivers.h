// A node's dispatcher of alerts. Only one node sends at a time, so each asks the others how the
// receivers are, and `status` gives the same answer everywhere.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "data/event/json_writer.h"
#include "ingest/core/work_queue.h"
#include "platform/base/mutex.h"
#include "platform/base/periodic_thread.h"
#include "platform/config/server_config.h"
#include "server/activity/inquiry.h"
#include "server/http/router.h"
#include "server/metrics/metrics_text.h"
#include "server/receivers/receiver_report.h"
#include "services/notify/dispatcher.h"

namespace lynxdb::server {

// Thread-safe.
class Receivers {
 public:
  Receivers(const config::ServerConfig& config, const base::Clock& clock, base::Log log,
            std::string node_name, AskNodes ask_nodes);
  ~Receivers() { stop(); }
  Receivers(const Receivers&) = delete;
  Receivers& operator=(const Receivers&) = delete;

  notify::Dispatcher& dispatcher() { return dispatcher_; }
  // See notify::DispatcherOptions::may_send. It must stay callable until stop().
  void set_may_send(std::function<bool()> may_send) EXCLUDES(mutex_);

  void reload(const config::ServerConfig& config) { dispatcher_.configure(config.alerts); }
  void add_routes(Router& router);
  // Once no more requests arrive. No callback of the dispatcher runs afterwards. Idempotent.
  void stop();

  ReceiverReport report() const;
  // What other nodes contribute is a few seconds old.
  ReceiverOverview overview() const EXCLUDES(mutex_);
  void write_status(event::JsonWriter& out) const;
  void write_metrics(MetricsText& out) const;

 private:
  bool may_send() const EXCLUDES(mutex_);
  void ask_other_nodes() EXCLUDES(mutex_);
  Response list() const;
  Response test(const Request& request);

  const std::string node_name_;
  const bool can_evaluate_;
  const AskNodes ask_nodes_;
  mutable base::Mutex mutex_;
  std::function<bool()> may_send_ GUARDED_BY(mutex_);
  std::vector<ReceiverReport> others_ GUARDED_BY(mutex_);
  notify::Dispatcher dispatcher_;
  std::optional<ingest::WorkQueue> tests_;
  base::PeriodicThread asker_;
};

}  // namespace lynxdb::server
