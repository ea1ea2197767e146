// The HTTP server as a whole: configuration in, a listening API out.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "ingest/core/event_sink.h"
#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/problems.h"
#include "platform/base/result.h"
#include "platform/config/server_config.h"
#include "platform/io/object_store.h"
#include "platform/retention/now.h"
#include "server/activity/inquiry.h"
#include "server/cluster/cluster_admin.h"
#include "server/cluster/flush.h"
#include "server/listener.h"
#include "server/metrics/store_status.h"
#include "server/query/event_reader.h"
#include "services/auth/root_key.h"

namespace lynxdb::deletes {
class Eraser;
}  // namespace lynxdb::deletes
namespace lynxdb::indexes {
class RetentionManager;
}  // namespace lynxdb::indexes

namespace lynxdb::server {

// What the server stands on. Must outlive it; the sink must have answered (or dropped) every append
// before the server is destroyed.
struct ServerParts {
  ingest::EventSink& sink;
  EventReader& reader;
  StoreMonitor& monitor;
  metadata::MetadataStore& metadata;   // Holds the API keys.
  io::ObjectStore* objects = nullptr;  // For backups; null in tests without segments.
  const base::Clock& clock = base::real_clock();
  ClusterAdmin* cluster = nullptr;   // Null: no node of a cluster.
  std::function<bool()> catch_up{};  // See auth::Authority.
  AskNodes ask_nodes{};
  FlushAll flush{};
  FlushAll flush_and_mirror{};  // Also waits until the object store's manifest lists the segments.
  indexes::RetentionManager* retention = nullptr;  // Null: the configuration applies at once.
  deletes::Eraser* eraser = nullptr;   // The server starts it. Stop it before the server goes.
  base::Problems* problems = nullptr;  // Those that `monitor` shows; null in tests.
  std::function<Result<bool>()> share_store{};  // See cluster/share_store_route.h.

  // The time for deadlines.
  lynxdb::retention::Now now() const;
};

struct ServerInfo {
  std::string version;     // "0.1.0"
  std::string cluster_id;  // The same for the life of the data directory.
  std::string node_name;
  // Reports worth a line in the log. Thread-safe.
  base::Log log = [](base::Severity, std::string_view) {};
  auth::RootKeyOptions root_key{};
};

// Thread-safe.
class Server {
 public:
  // Serves at the port of `listener`; null: it listens now. Errors: those of Listener::start().
  static Result<std::unique_ptr<Server>> start(const config::ServerConfig& config,
                                               ServerParts parts, ServerInfo info,
                                               std::unique_ptr<Listener> listener = nullptr);
  virtual ~Server() = default;  // Stops at once.

  virtual std::uint16_t port() const = 0;
  virtual const Router& router() const = 0;
  // "http://127.0.0.1:3100", one for each address.
  virtual std::vector<std::string> urls() const = 0;
  // SHA-256 of the certificate that was made here; empty when there is none.
  virtual std::string certificate_fingerprint() const = 0;

  // What another node has asked with its ServerParts::ask_nodes.
  virtual Result<std::string> inquire(std::string_view question) = 0;

  // Takes over what a running server can, certificates included. Errors: kInvalidArgument when the
  // certificates cannot be read; then the old ones stay.
  virtual Result<> reload(const config::ServerConfig& config) = 0;

  // From now on /health says 503 and new work is refused. stop() begins with it.
  virtual void begin_shutdown() = 0;
  // Finishes what is under way within `grace`, cancels the rest, and ends all threads. Idempotent.
  virtual void stop(std::chrono::nanoseconds grace) = 0;
};

}  // namespace lynxdb::server
