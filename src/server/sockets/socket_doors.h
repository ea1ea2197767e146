// The ports for syslog, GELF and Fluent Forward that the configuration opens.
#pragma once

#include <memory>

#include "ingest/core/ingester.h"
#include "platform/base/log.h"
#include "platform/base/result.h"
#include "platform/config/server_config.h"
#include "platform/metrics/metrics_text.h"
#include "server/connection_limit.h"
#include "services/shippers/registry.h"

namespace lynxdb::server {

class Gate;

// For one thread at a time, but write_metrics(), which is thread-safe.
class SocketDoors {
 public:
  // All three must outlive it.
  SocketDoors(ingest::Ingester& ingester, Gate& gate, shippers::Registry& registry, base::Log log);
  ~SocketDoors();  // Stops at once.

  // Once, before all else. Errors: kIo (an address is taken), kInvalidArgument (certificates, an
  // index). `limit` must outlive this.
  Result<> open(const config::ServerConfig& config, ConnectionLimit& limit);
  // Takes over changed certificates. Errors: kInvalidArgument; then the old ones stay.
  Result<> reload(const config::ServerConfig& config);

  // Asks senders to end their connections, and reads what they have written.
  void begin_stop();
  // Stores what was read, within `grace`. Idempotent.
  void stop(std::chrono::nanoseconds grace);

  void write_metrics(metrics::MetricsText& out) const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace lynxdb::server
