// The server's side of `lynxdb backup`, `restore --finish` and `verify`, and the periodic check
// for missing segments.
#pragma once

#include <atomic>
#include <optional>

#include "data/event/json_writer.h"
#include "ingest/core/work_queue.h"
#include "platform/base/periodic_thread.h"
#include "server/routes/routes.h"
#include "server/server.h"
#include "storage/backup/integrity.h"

namespace lynxdb::server {

// Thread-safe. Requests wait for one of a few workers; when too many wait, they get 429.
class BackupApi {
 public:
  // Adds its routes to the router of `api`, and sets `api.backups`.
  BackupApi(Api& api, ServerParts parts, base::Log log);
  ~BackupApi() { stop(); }

  // Cancels running work. Call it once no more requests arrive. Idempotent.
  void stop();

  std::optional<Error> damage() const;
  void write_status(event::JsonWriter& out) const;
  void write_metrics(MetricsText& out) const;

 private:
  using Action = Result<Response> (BackupApi::*)(const Request&, const backup::LiveStore&);

  void add_routes(Router& router);
  void submit(Action action, const ExchangePtr& exchange);
  backup::LiveStore live_store(const Exchange* exchange) const;
  void check_for_missing_segments();
  void audit(const Request& request, const std::string& change);

  Result<Response> create_snapshot(const Request& request, const backup::LiveStore& store);
  Result<Response> renew_snapshot(const Request& request, const backup::LiveStore& store);
  Result<Response> release_snapshot(const Request& request, const backup::LiveStore& store);
  Result<Response> read_object(const Request& request, const backup::LiveStore& store);
  Result<Response> finish_restore(const Request& request, const backup::LiveStore& store);
  Result<Response> verify(const Request& request, const backup::LiveStore& store);
  Result<Response> put_part(const Request& request, const backup::LiveStore& store);
  Result<Response> repair(const Request& request, const backup::LiveStore& store);
  Result<Response> drop(const Request& request, const backup::LiveStore& store);

  const ServerParts parts_;
  const base::Log log_;
  std::atomic<bool> stopping_{false};
  std::optional<ingest::WorkQueue> work_;
  base::PeriodicThread checker_;
};

}  // namespace lynxdb::server
