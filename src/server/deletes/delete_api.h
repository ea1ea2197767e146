// The routes under /api/v1/deletes.
#pragma once

#include <string_view>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/thread_pool.h"
#include "server/routes/routes.h"
#include "services/deletes/delete_service.h"

namespace lynxdb::server {

// Thread-safe.
class DeleteApi {
 public:
  // Adds its routes to the router of `api`.
  DeleteApi(Api& api, deletes::DeleteService& service, const metadata::MetadataStore& metadata,
            base::Log log);

  // Call it once no more requests arrive. Idempotent.
  void stop() { work_.stop(); }

 private:
  using Action = Result<Response> (DeleteApi::*)(const Request&);

  void add_routes(Router& router);
  void submit(Action action, const ExchangePtr& exchange);
  Response create(queries::QueryContext& context, const Request& request);
  Response record(queries::QueryContext& context, const Request& request,
                  deletes::DeleteService::Request wanted);
  // Undoes a delete whose filter has failed with `cause`. Returns the error for the client.
  Error retract(const Request& request, const std::string& id, Error cause);
  Result<Response> list(const Request& request);
  Result<Response> show(const Request& request);
  Result<Response> undo(const Request& request);
  Result<Response> erase_now(const Request& request);
  Response describe(const Request& request, const metadata::Delete& entry,
                    std::string_view meta = {}) const;
  // Logs the change, and waits until the other nodes have applied it.
  // Returns those that have not.
  std::vector<std::string> announce(const Request& request, const metadata::Delete& entry,
                                    std::string_view change);
  Response describe_change(const Request& request, const deletes::DeleteService::Change& change,
                           std::string_view what);

  Api& api_;
  deletes::DeleteService& service_;
  const metadata::MetadataStore& metadata_;
  const base::Log log_;
  base::ThreadPool work_;
};

}  // namespace lynxdb::server
