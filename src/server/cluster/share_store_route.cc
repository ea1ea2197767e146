#include "server/cluster/share_store_route.h"

#include <string_view>
#include <vector>

#include "server/http/errors.h"
#include "server/routes/routes.h"

namespace lynxdb::server {

void add_share_store_route(Router& router, const std::function<Result<bool>()>& accept,
                           base::ThreadPool& work) {
  const auto handler = [accept, &work](const ExchangePtr& exchange) {
    const bool is_queued = work.try_submit([accept, exchange] {
      const Result<bool> changed = accept ? accept() : Result<bool>(false);
      if (!changed) return exchange->respond(error_response(changed.error()));
      exchange->respond(data_response(*changed ? R"({"changed":true})" : R"({"changed":false})"));
    });
    if (!is_queued)
      exchange->respond(
          error_response(Error{ErrorCode::kOverloaded, "too many requests are waiting"}));
  };
  router.add({.method = Method::kPost,
              .pattern = "/api/v1/cluster/share-store",
              .needs = auth::Permission::kCluster,
              .handler = handler,
              .parameters = std::vector<std::string_view>()});
}

}  // namespace lynxdb::server
