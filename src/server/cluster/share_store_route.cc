// POST /api/v1/cluster/share-store: accepts that the object store holds another cluster's data.
#include <string_view>
#include <vector>

#include "server/routes/route_queue.h"
#include "server/routes/routes.h"

namespace lynxdb::server {

void add_share_store_route(Router& router, const std::function<Result<bool>()>& accept,
                           base::ThreadPool& work) {
  const auto handler = [accept, &work](const ExchangePtr& exchange) {
    answer_on(work, "requests", exchange, [accept]() -> Result<Response> {
      return data_response(accept && TRY(accept()) ? R"({"changed":true})"
                                                   : R"({"changed":false})");
    });
  };
  router.add({.method = Method::kPost,
              .pattern = "/api/v1/cluster/share-store",
              .needs = auth::Permission::kCluster,
              .handler = handler,
              .parameters = std::vector<std::string_view>()});
}

}  // namespace lynxdb::server
