#include "server/shippers/shippers_route.h"

#include <utility>

#include "data/event/json_writer.h"
#include "server/routes/list_response.h"
#include "services/auth/caller.h"

namespace lynxdb::server::shippers {
namespace {

// Other keys' names and addresses are as confidential as the audit log. A write-only key is often
// shared by a whole fleet, so it does not reveal the fleet's other machines either.
struct Visibility {
  Inquiry inquiry{.verb = Inquiry::Verb::kShippers};
  bool is_own_client_only = false;
};

Visibility visibility_of(const Request& request) {
  Visibility visibility;
  if (request.caller == nullptr) {
    visibility.inquiry.sees_all = true;
  } else if (const metadata::ApiKey* key = request.caller->key()) {
    visibility.inquiry.sees_all =
        auth::check_permission(*key, auth::Permission::kAudit).has_value();
    visibility.inquiry.owner = key->id;
    visibility.is_own_client_only = !auth::check_permission(*key, auth::Permission::kQuery);
  }
  return visibility;
}

struct ClusterReports {
  std::vector<NodeReport> reports;
  std::vector<std::string> silent_nodes;
};

ClusterReports collect(const Registry& registry, const AskNodes& ask_nodes,
                       const Inquiry& inquiry) {
  ClusterReports found;
  found.reports.push_back(registry.report(inquiry));
  if (!ask_nodes) return found;
  for (const NodeAnswer& other : ask_nodes(inquiry)) {
    Result<NodeReport> report = other.answer ? decode_report(*other.answer) : other.answer.error();
    if (report)
      found.reports.push_back(*std::move(report));
    else
      found.silent_nodes.push_back(other.node);
  }
  return found;
}

std::string list_meta(const ClusterReports& found, bool sees_all, std::size_t total) {
  std::uint64_t evicted = 0;
  for (const NodeReport& report : found.reports) evicted += report.evicted;
  std::string meta;
  event::JsonWriter out(meta);
  out.begin_object().member("total", total).member("scope", sees_all ? "all" : "own");
  if (sees_all) out.member("evicted", evicted);
  out.name("silent_nodes").begin_array();
  for (const std::string& node : found.silent_nodes) out.string(node);
  out.end_array().end_object();
  return meta;
}

Response list_shippers(const Registry& registry, const AskNodes& ask_nodes,
                       const Request& request) {
  const Result<ListPage> page = read_list_page(request);
  if (!page) return error_response(page.error());
  const std::string_view refused = request.query.get("refused");
  if (!refused.empty() && refused != "true" && refused != "false")
    return validation_error("refused must be true or false");
  const Visibility visibility = visibility_of(request);
  const ClusterReports found = collect(registry, ask_nodes, visibility.inquiry);
  std::vector<std::string> items;
  for (const Summary& summary : merge(found.reports)) {
    if (visibility.is_own_client_only && summary.identity.client != request.client) continue;
    if (refused != "true" || !summary.refusals.empty()) items.push_back(summary_json(summary));
  }
  return list_response(*page, "shippers", items, "",
                       list_meta(found, visibility.inquiry.sees_all, items.size()));
}

}  // namespace

void add_shippers_route(Router& router, Api& api, const Registry& registry, AskNodes ask_nodes) {
  // Not on the query or ingest pools: the list matters most when those are full.
  auto handle = [&api, &registry, ask = std::move(ask_nodes)](const ExchangePtr& exchange) {
    const bool is_queued = api.inquiries.try_submit([&registry, ask, exchange] {
      if (!exchange->cancelled())
        exchange->respond(list_shippers(registry, ask, exchange->request()));
    });
    if (!is_queued)
      exchange->respond(
          error_response(Error{ErrorCode::kOverloaded, "too many status requests are waiting"}));
  };
  router.add({.method = Method::kGet,
              .pattern = "/api/v1/shippers",
              .needs = auth::Permission::kAnyKey,
              .handler = std::move(handle),
              .parameters = {{"refused", "limit", "offset"}}});
}

}  // namespace lynxdb::server::shippers
