// What a node's memory is used for and limited to, for /status and /metrics.
#pragma once

#include "data/event/json_writer.h"
#include "platform/base/mutex.h"
#include "platform/config/server_config.h"
#include "server/metrics/store_status.h"

namespace lynxdb::services {
class Services;
}  // namespace lynxdb::services

namespace lynxdb::server {

struct BodyBudget;  // server/http/body_memory.h

// Thread-safe. Its arguments outlive it.
class MemoryReport {
 public:
  MemoryReport(services::Services& services, const BodyBudget& bodies)
      : services_(services), bodies_(bodies) {}

  // At the start and on each reload. Logs the settings that do not fit.
  void configure(const config::ServerConfig& config) EXCLUDES(mutex_);

  void write_status(event::JsonWriter& out) const EXCLUDES(mutex_);
  void write_metrics(metrics::MetricsText& out, const StoreStatus& store) const EXCLUDES(mutex_);

 private:
  services::Services& services_;
  const BodyBudget& bodies_;
  mutable base::Mutex mutex_;
  config::ServerConfig config_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::server
