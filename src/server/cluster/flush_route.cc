// POST /api/v1/cluster/flush, which a single server has too.
#include <fmt/format.h>

#include "consensus/metadata/state.h"
#include "platform/base/units.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "services/messages/change_barrier.h"

namespace lynxdb::server {
namespace {

Result<Response> flush_response(const services::FlushAll& flush, const Request& request) {
  std::chrono::nanoseconds timeout = std::chrono::seconds(30);
  if (const std::string* text = request.query.find("timeout"))
    timeout = TRY(base::parse_duration_setting(*text));
  if (timeout.count() == 0 || timeout > std::chrono::hours(1))
    return Error{ErrorCode::kInvalidArgument, "the timeout must be above 0 and at most 1h"};
  if (!flush) return Error{ErrorCode::kConflict, "this server has no store to flush"};
  const metadata::StatePtr state =
      TRY(flush(std::chrono::ceil<std::chrono::milliseconds>(timeout)));
  return data_response(fmt::format(R"({{"metadata_version":{},"segments":{}}})", state->version,
                                   state->segments.size()));
}

}  // namespace

void add_flush_route(Router& router, const services::FlushAll& flush,
                     const messages::ChangeBarrier& barrier, base::ThreadPool& work) {
  const auto handler = [flush, &barrier, &work](const ExchangePtr& exchange) {
    answer_on(work, "flushes", exchange, [flush, &barrier, exchange]() -> Result<Response> {
      if (exchange->cancelled()) return Error{ErrorCode::kCancelled, "the client disconnected"};
      Response response = TRY(flush_response(flush, exchange->request()));
      barrier.await_nodes();
      return response;
    });
  };
  router.add({.method = Method::kPost,
              .pattern = "/api/v1/cluster/flush",
              .needs = auth::Permission::kCluster,
              .handler = handler,
              .parameters = std::vector<std::string_view>{"timeout"},
              .is_harmless = true});
}

}  // namespace lynxdb::server
