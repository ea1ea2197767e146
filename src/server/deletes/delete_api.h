// The routes under /api/v1/deletes, and the server's part in hiding and erasing events.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "consensus/metadata/deletes.h"
#include "ingest/core/work_queue.h"
#include "platform/base/mutex.h"
#include "platform/base/problems.h"
#include "server/routes/routes.h"
#include "server/server.h"

namespace lynxdb::server {

// Thread-safe.
class DeleteApi {
 public:
  // Adds its routes to the router of `api`.
  DeleteApi(Api& api, ServerParts parts, base::Log log);

  // Starts the node's eraser, which must be stopped before this is destroyed.
  void start();
  // Call it once no more requests arrive. Idempotent.
  void stop() {
    work_.reset();
    problem_check_.reset();
  }

  // Answers Inquiry::Verb::kDeletes: on success this node hides what all recorded deletes select.
  Result<> catch_up() EXCLUDES(mutex_);

 private:
  using Action = Result<Response> (DeleteApi::*)(const Request&);

  void add_routes(Router& router);
  void submit(Action action, const ExchangePtr& exchange);
  Response create(QueryContext& context, const Request& request);
  Result<metadata::Delete> record(metadata::Delete entry);
  Result<Response> list(const Request& request);
  Result<Response> show(const Request& request);
  Result<Response> undo(const Request& request);
  Result<Response> erase_now(const Request& request);
  Result<metadata::Delete> find(const Request& request) const;
  // Logs the change, and waits until the other nodes have applied it.
  // `other_indexes` is JSON for the response's meta, or empty.
  Response announce(const Request& request, const metadata::Delete& entry, std::string_view change,
                    std::string_view other_indexes = {});
  void withdraw_results() EXCLUDES(mutex_);
  void report_finished(const metadata::Delete& entry);

  Api& api_;
  const ServerParts parts_;
  const base::Log log_;
  base::Mutex mutex_;
  std::set<std::string> withdrawn_for_ GUARDED_BY(mutex_);  // Ids of pending deletes.
  std::optional<ingest::WorkQueue> work_;
  base::Problems::Registration problem_check_;
};

}  // namespace lynxdb::server
