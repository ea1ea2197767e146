// The server's side of `lynxdb backup`, `restore --finish` and `verify`.
#pragma once

#include <atomic>
#include <optional>

#include "data/event/json_writer.h"
#include "platform/base/thread_pool.h"
#include "server/routes/routes.h"
#include "services/host/service_parts.h"
#include "storage/backup/integrity.h"

namespace lynxdb::server {

// Thread-safe. Requests wait for one of a few workers; when too many wait, they get 429.
class BackupApi {
 public:
  // Adds its routes to the router of `api`, and sets `api.backups`.
  BackupApi(Api& api, const services::ServiceParts& parts);
  ~BackupApi() { stop(); }

  // Cancels running work. Call it once no more requests arrive. Idempotent.
  void stop();

  void write_status(event::JsonWriter& out) const;
  void write_metrics(metrics::MetricsText& out) const;

 private:
  using Action = Result<Response> (BackupApi::*)(const Request&, const backup::LiveStore&);

  void add_routes(Router& router);
  void submit(Action action, const ExchangePtr& exchange);
  backup::LiveStore live_store(const Exchange* exchange) const;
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

  const services::ServiceParts& parts_;
  std::atomic<bool> stopping_{false};
  std::optional<base::ThreadPool> work_;
};

}  // namespace lynxdb::server
