// The listeners of a node and the HTTP API, in front of its services.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "platform/base/result.h"
#include "platform/config/server_config.h"
#include "server/cluster/cluster_admin.h"
#include "server/listener.h"
#include "server/metrics/store_status.h"
#include "services/host/flush.h"

namespace lynxdb::services {
class Services;
}  // namespace lynxdb::services

namespace lynxdb::server {

// What routes need besides the services. Must outlive the server.
struct ServerParts {
  StoreMonitor& monitor;
  std::string version;              // "0.1.0"
  std::string cluster_id;           // The same for the life of the data directory.
  ClusterAdmin* cluster = nullptr;  // Null: no node of a cluster.
  // Also waits until the object store's manifest lists the segments.
  services::FlushAll flush_and_mirror{};
  std::function<Result<bool>()> share_store{};  // See cluster/share_store_route.h.
};

// Thread-safe.
class Server {
 public:
  // Serves at the port of `listener`; null: it listens now. `services` have been started, and must
  // outlive the server. Errors: those of Listener::start().
  static Result<std::unique_ptr<Server>> start(const config::ServerConfig& config,
                                               services::Services& services,
                                               const ServerParts& parts,
                                               std::unique_ptr<Listener> listener = nullptr);
  // Stops at once, and stops the services too, because their workers hold its requests.
  virtual ~Server() = default;

  virtual std::uint16_t port() const = 0;
  virtual const Router& router() const = 0;
  // "http://127.0.0.1:3100", one for each address.
  virtual std::vector<std::string> urls() const = 0;
  // SHA-256 of the certificate that was made here; empty when there is none.
  virtual std::string certificate_fingerprint() const = 0;

  // Takes over what a running server can, certificates included. Errors: kInvalidArgument when the
  // certificates cannot be read; then the old ones stay.
  virtual Result<> reload(const config::ServerConfig& config) = 0;

  // From now on /health says 503 and new work is refused. stop() begins with it.
  virtual void begin_shutdown() = 0;
  // Finishes the requests under way within `grace`, cancels the rest, and ends its threads.
  // Idempotent.
  virtual void stop(std::chrono::nanoseconds grace) = 0;
};

}  // namespace lynxdb::server
