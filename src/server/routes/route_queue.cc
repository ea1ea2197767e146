#include "server/routes/route_queue.h"

#include <fmt/format.h>

#include <chrono>
#include <string>
#include <utility>

#include "query/execution/spare_core.h"
#include "services/auth/tenant.h"

namespace lynxdb::server {

void RouteQueue::submit(const ExchangePtr& exchange, std::function<void()> work) {
  const std::string tenant = auth::tenant_of({.caller = exchange->request().caller.get()});
  constexpr std::chrono::milliseconds kLongWait{100};
  const auto late = std::chrono::steady_clock::now() + kLongWait;
  const bool is_queued = pool_.try_submit(tenant, [exchange, tenant, late, work = std::move(work)] {
    if (std::chrono::steady_clock::now() > late)
      query::SpareCore::of_process().note_backlog(tenant);
    if (!exchange->cancelled()) work();
  });
  if (is_queued) return;
  query::SpareCore::of_process().note_backlog(tenant);
  const Error full{ErrorCode::kOverloaded,
                   fmt::format("too many requests about {} are waiting: the limit is {}",
                               options_.subject, options_.waiting_max),
                   "retry when your team's earlier requests have finished"};
  hits_.note(options_.limit, tenant, full.message);
  exchange->respond(error_response(full));
}

Handler RouteQueue::answering(std::function<Result<Response>(Exchange&)> work,
                              Response (*failure)(const Error&)) {
  return [this, work = std::move(work), failure](const ExchangePtr& exchange) {
    submit(exchange, [work, failure, exchange] {
      Result<Response> response = work(*exchange);
      exchange->respond(response ? *std::move(response) : failure(response.error()));
    });
  };
}

void answer_on(base::ThreadPool& pool, std::string_view requests, const ExchangePtr& exchange,
               std::function<Result<Response>()> work) {
  const bool is_queued = pool.try_submit([exchange, work = std::move(work)] {
    Result<Response> response = work();
    exchange->respond(response ? *std::move(response) : error_response(response.error()));
  });
  if (!is_queued)
    exchange->respond(error_response(
        Error{ErrorCode::kOverloaded, fmt::format("too many {} are waiting", requests)}));
}

}  // namespace lynxdb::server
