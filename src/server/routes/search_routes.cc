// /queries: saved searches.
#include <utility>
#include <variant>

#include "query/engine/parse_query.h"
#include "server/query/query_request.h"
#include "server/routes/list_response.h"
#include "server/routes/routes.h"
#include "server/searches/search_json.h"
#include "services/auth/audience.h"
#include "services/auth/caller.h"
#include "services/catalog/search_shelf.h"

namespace lynxdb::server {
namespace {

// For the audit log, too.
Result<metadata::SavedSearchPtr> addressed_search(Api& api, const Request& request) {
  metadata::SavedSearchPtr search = TRY(api.searches.find(auth::audience_of(request.caller.get()),
                                                          request.path_parameters.get("id")));
  if (request.caller != nullptr)
    request.caller->set_target("saved search '" + search->name + "': " + search->query);
  return search;
}

Result<Response> store_search(Api& api, const Request& request, metadata::SavedSearch before,
                              int status) {
  metadata::SavedSearch search =
      TRY(read_search_request(request.body_view(), std::move(before), api.clock.wall_ns()));
  spl2::ParseOptions options = api.queries.parse_options("", request.caller.get());
  options.dialect = TRY(read_dialect(search.dialect));
  const auto parsed = query::parse_query(search.query, options);
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed)) {
    ApiError refusal = parse_failure(search.query, *errors);
    refusal.status = 422;
    return error_response(refusal);
  }
  Response response = data_response(search_json(TRY(api.searches.save(std::move(search)))));
  response.status = status;
  return response;
}

Result<Response> list_searches(Api& api, const Request& request) {
  const ListPage page = TRY(read_list_page(request));
  std::vector<std::string> items;
  for (const auto& search : api.searches.list(auth::audience_of(request.caller.get())))
    items.push_back(search_json(*search));
  return list_response(page, "queries", items, "", "");
}

Result<Response> create_search(Api& api, const Request& request) {
  return store_search(api, request, {.audience = auth::audience_of(request.caller.get())}, 201);
}

Result<Response> show_search(Api& api, const Request& request) {
  return data_response(search_json(*TRY(addressed_search(api, request))));
}

Result<Response> replace_search(Api& api, const Request& request) {
  return store_search(api, request, *TRY(addressed_search(api, request)), 200);
}

Result<Response> delete_search(Api& api, const Request& request) {
  TRY(api.searches.remove(TRY(addressed_search(api, request))->id));
  Response response;
  response.status = 204;
  return response;
}

template <Result<Response> (*Make)(Api&, const Request&)>
Result<> answer_with(Api& api, const ExchangePtr& exchange) {
  exchange->respond(TRY(Make(api, exchange->request())));
  return {};
}

// With the caller's own key: a search lends nobody the rights of whoever saved it.
Result<> run_search(Api& api, const ExchangePtr& exchange) {
  const metadata::SavedSearchPtr search = TRY(addressed_search(api, exchange->request()));
  QueryRequest request = TRY(read_query_request(exchange->request(), QueryRoute::kSaved));
  request.text = search->query;
  if (!request.dialect) request.dialect = TRY(read_dialect(search->dialect));
  if (request.from.empty() && request.to.empty()) {
    request.from = search->from;
    request.to = search->to;
  }
  answer_query(api, exchange, request);
  return {};
}

using SearchWork = Result<> (*)(Api&, const ExchangePtr&);

void submit_search_work(Api& api, SearchWork work, const ExchangePtr& exchange) {
  const bool is_taken = api.search_work.try_submit([&api, work, exchange] {
    if (exchange->cancelled()) return;
    if (const Result<> done = work(api, exchange); !done)
      exchange->respond(request_failure(done.error()));
  });
  if (!is_taken)
    exchange->respond(error_response(
        Error{ErrorCode::kOverloaded, "too many requests about saved searches are waiting"}));
}

}  // namespace

void add_search_routes(Router& router, Api& api) {
  const auto add = [&](Method method, const std::string& path, SearchWork work,
                       std::vector<std::string_view> parameters = {}) {
    const bool has_body = method == Method::kPost || method == Method::kPut;
    router.add({.method = method,
                .pattern = "/api/v1/queries" + path,
                .needs = auth::Permission::kQuery,
                .handler = std::bind_front(submit_search_work, std::ref(api), work),
                .body_bytes_max = has_body ? kSmallBodyBytes : 0,
                .cancellable = method == Method::kGet || path.ends_with("/run"),
                .parameters = std::move(parameters)});
  };
  add(Method::kGet, "", answer_with<list_searches>, {"limit", "offset"});
  add(Method::kPost, "", answer_with<create_search>);
  add(Method::kGet, "/{id}", answer_with<show_search>);
  add(Method::kPut, "/{id}", answer_with<replace_search>);
  add(Method::kDelete, "/{id}", answer_with<delete_search>);
  add(Method::kPost, "/{id}/run", run_search);
}

}  // namespace lynxdb::server
