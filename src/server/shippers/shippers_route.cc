// GET /api/v1/shippers: who sent events recently, to any node, and what was refused.

#include "data/event/json_writer.h"
#include "platform/base/units.h"
#include "server/routes/list_response.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "services/auth/caller.h"
#include "services/shippers/cluster_reports.h"
#include "services/shippers/registry.h"

namespace lynxdb::server {
namespace {

// Other keys' names and addresses are as confidential as the audit log. A write-only key is often
// shared by a whole fleet, so it does not reveal the fleet's other machines either.
bool sees_own_client_only(const Request& request) {
  const metadata::ApiKey* key = request.caller == nullptr ? nullptr : request.caller->key();
  return key != nullptr && !request.caller->rights().check(auth::Permission::kQuery);
}

std::string list_meta(const Api& api, const shippers::ClusterReports& found, bool sees_all,
                      std::size_t total) {
  std::uint64_t evicted = 0;
  for (const shippers::NodeReport& report : found.reports) evicted += report.evicted;
  event::JsonObject out;
  out.member("total", total).member("scope", sees_all ? "all" : "own");
  if (sees_all) out.member("evicted", evicted);
  // Here because even a key that may only write must know for how long it can retry.
  out.member("dedup_window", base::duration_text(api.ingest.limits().dedup_window.count()));
  out.name("silent_nodes").strings(found.silent_nodes);
  return out.finish();
}

Result<Response> list_shippers(const Api& api, const shippers::Registry& registry,
                               const messages::Messenger& messenger, const Request& request) {
  const ListPage page = TRY(read_list_page(request));
  const std::string_view refused = request.query.get("refused");
  if (!refused.empty() && refused != "true" && refused != "false")
    return validation_error("refused must be true or false");
  const auth::Viewer viewer = auth::viewer_of(request.caller.get());
  const bool is_own_client_only = sees_own_client_only(request);
  const shippers::ClusterReports found = collect_reports(registry, messenger, viewer);
  std::vector<std::string> items;
  for (const shippers::Summary& summary : shippers::merge(found.reports)) {
    if (is_own_client_only && summary.identity.client != request.client) continue;
    if (refused != "true" || !summary.refusals.empty())
      items.push_back(shippers::summary_json(summary));
  }
  return list_response(page, "shippers", items, "",
                       list_meta(api, found, viewer.sees_all, items.size()));
}

}  // namespace

void add_shippers_route(Router& router, Api& api, const shippers::Registry& registry,
                        const messages::Messenger& messenger) {
  // Not on the query or ingest pools: the list matters most when those are full.
  const auto list = [&api, &registry, &messenger](Exchange& exchange) {
    return list_shippers(api, registry, messenger, exchange.request());
  };
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/shippers",
              .needs = auth::Permission::kAnyKey,
              .handler = api.inquiries.answering(list),
              .parameters = {{"refused", "limit", "offset"}}});
}

}  // namespace lynxdb::server
