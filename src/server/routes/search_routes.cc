// /queries: saved searches.
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "consensus/metadata/metadata_store.h"
#include "query/engine/parse_query.h"
#include "query/spl2/traits.h"
#include "server/auth/named_audience.h"
#include "server/definitions/definition_routes.h"
#include "server/query/query_request.h"
#include "server/routes/list_response.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "server/searches/search_json.h"
#include "services/alerting/receivers.h"
#include "services/auth/caller.h"
#include "services/catalog/search_shelf.h"
#include "services/catalog/sharing.h"
#include "services/messages/change_barrier.h"
#include "services/tables/query_writer.h"

namespace lynxdb::server {
namespace {

void note_audited_search(const Request& request, const metadata::SavedSearch& search) {
  if (request.caller != nullptr)
    request.caller->set_target("saved search '" + search.name + "': " + search.query);
}

// The record's target, from note_audited_search(), has the name and the present query.
void audit_search_change(const Request& request, const char* change,
                         const metadata::SavedSearch& search, const std::string& before = "") {
  if (request.caller == nullptr) return;
  request.caller->audit_change("saved_search", {.fields = {{"change", change},
                                                           {"audience", search.audience},
                                                           {"before", before},
                                                           {"request_id", request.id}}});
}

Result<metadata::SavedSearch> find_search_or_team(Api& api, const auth::Visibility& visibility,
                                                  std::string_view name) {
  Result<metadata::SavedSearch> found = api.searches.find(visibility, name);
  if (found) return found;
  std::set<std::string> owners;
  for (const metadata::SavedSearch& search : TRY(api.searches.list(visibility)))
    if (search.name == name) owners.insert(search.audience);
  TRY(point_to_team(visibility, "the saved search '" + std::string(name) + "'", owners));
  return found;
}

Result<metadata::SavedSearch> addressed_search(Api& api, const Request& request) {
  auth::Visibility visibility = auth::Access(request.caller.get());
  const std::optional<std::string> named = TRY(named_audience(request));
  if (named && visibility.sees(*named))
    visibility.audiences.insert(visibility.audiences.begin(), *named);
  metadata::SavedSearch search =
      TRY(find_search_or_team(api, visibility, request.path_parameters.get("id")));
  if (named && search.audience != *named)
    return Error{ErrorCode::kNotFound, "that team has no such saved search that you can read",
                 "lynxdb saved lists them"};
  note_audited_search(request, search);
  return search;
}

Result<> require_search_editor(const Request& request) {
  return request.caller == nullptr ? Result<>() : request.caller->require(auth::Permission::kEdit);
}

Result<metadata::SavedSearch> search_to_change(Api& api, const Request& request) {
  TRY(require_search_editor(request));
  metadata::SavedSearch search = TRY(addressed_search(api, request));
  const auth::Access access(request.caller.get());
  TRY(require_change_in(request, access, search.audience, auth::Permission::kEdit));
  if (!access.belongs_to(search.audience) && request.query.find("team") == nullptr &&
      search.id != request.path_parameters.get("id"))
    return Error{ErrorCode::kNotFound, "you have no saved search '" + search.name + "'",
                 "to change the one that a team shares, add --team or use its id"};
  return search;
}

catalog::Schedule stored_schedule(Api& api, const metadata::SavedSearch& search) {
  const metadata::RecordPtr record =
      api.metadata->state()->records.find(metadata::kSavedSearchKind, search.name, search.audience);
  return catalog::schedule_of(record == nullptr ? "" : record->body);
}

Response search_response(Api& api, const Request& request, const metadata::SavedSearch& search) {
  return data_response(search_json(search, auth::Access(request.caller.get()), api.scheduler));
}

Result<Response> store_search(Api& api, const Request& request, metadata::SavedSearch before,
                              int status) {
  const bool is_new = before.id.empty();
  const std::string replaced_query = before.query;
  const catalog::Schedule earlier = stored_schedule(api, before);
  const metadata::SavedSearch search =
      TRY(read_search_request(request.body_view(), std::move(before), api.clock.wall_ns()));
  note_audited_search(request, search);
  if (api.catch_up) api.catch_up();  // Another node may just have stored a macro that it calls.
  spl2::ParseOptions options = api.queries.parse_options("", request.caller.get());
  options.dialect = TRY(read_dialect(search.dialect));
  const auto parsed = query::parse_query(search.query, options);
  if (const auto* errors = std::get_if<std::vector<spl2::ParseError>>(&parsed)) {
    ApiError refusal = parse_failure(search.query, *errors);
    refusal.status = 422;
    return error_response(refusal);
  }
  if (const spl2::Command* write = spl2::first_write(std::get<spl2::Query>(parsed)))
    TRY(tables::require_write_permission(request.caller.get(), *write));
  const auth::Access author(request.caller.get());
  const catalog::Schedule schedule = TRY(read_schedule_request(request.body_view(), earlier));
  catalog::Edit base;
  set_search_editor(request, base);
  api.receivers.sync();
  const metadata::SavedSearch saved = TRY(api.searches.save(
      search, author, schedule, base, api.receivers.dispatcher().configuration()));
  audit_search_change(request, is_new ? "create" : "update", saved, replaced_query);
  Response response = search_response(api, request, saved);
  response.status = status;
  return response;
}

Result<Response> list_searches(Api& api, const Request& request) {
  const ListPage page = TRY(read_list_page(request));
  const auth::Access access(request.caller.get());
  std::vector<std::string> items;
  for (const auto& search : TRY(api.searches.list(access)))
    items.push_back(search_json(search, access, api.scheduler));
  return list_response(page, "queries", items, "", "");
}

Result<Response> create_search(Api& api, const Request& request) {
  TRY(require_search_editor(request));
  const auth::Access access(request.caller.get());
  const std::optional<std::string> named = TRY(named_audience(request));
  const std::string audience = named ? *named : TRY(access.place_for(auth::Permission::kEdit));
  TRY(require_change_in(request, access, audience, auth::Permission::kEdit));
  if (!access.belongs_to(audience)) {
    if (api.catch_up) api.catch_up();
    TRY(catalog::check_team_exists(api.metadata->state()->records, audience));
  }
  return store_search(api, request, {.audience = audience}, 201);
}

Result<Response> show_search(Api& api, const Request& request) {
  return search_response(api, request, TRY(addressed_search(api, request)));
}

Result<Response> replace_search(Api& api, const Request& request) {
  return store_search(api, request, TRY(search_to_change(api, request)), 200);
}

Result<Response> share_search(Api& api, const Request& request) {
  const metadata::SavedSearch search = TRY(search_to_change(api, request));
  const bool shares = request.method != Method::kDelete;
  const metadata::SavedSearch after = TRY(api.searches.share(search, shares));
  if (after.ownership != search.ownership)
    audit_search_change(request, shares ? "share" : "unshare", after);
  return search_response(api, request, after);
}

Result<Response> delete_search(Api& api, const Request& request) {
  const metadata::SavedSearch search = TRY(search_to_change(api, request));
  TRY(api.searches.remove(search));
  audit_search_change(request, "delete", search);
  return Response{.status = 204};
}

Result<Response> trigger_search(Api& api, const Request& request) {
  if (request.caller != nullptr) TRY(request.caller->require(auth::Permission::kAlerts));
  const metadata::SavedSearch search = TRY(addressed_search(api, request));
  TRY(require_change_in(request, auth::Access(request.caller.get()), search.audience,
                        auth::Permission::kAlerts));
  api.receivers.sync();
  TRY(api.scheduler.trigger(search));
  audit_search_change(request, "trigger", search);
  Response response = search_response(api, request, search);
  response.status = 202;
  return response;
}

template <Result<Response> (*Make)(Api&, const Request&)>
Result<> answer_with(Api& api, const ExchangePtr& exchange) {
  Response response = TRY(Make(api, exchange->request()));
  if (exchange->request().method != Method::kGet && response.status < 300)
    api.barrier.await_nodes();
  exchange->respond(std::move(response));
  return {};
}

// With the caller's own key: a search lends nobody the rights of whoever saved it.
Result<> run_search(Api& api, const ExchangePtr& exchange) {
  const metadata::SavedSearch search = TRY(addressed_search(api, exchange->request()));
  QueryRequest request = TRY(read_query_request(exchange->request(), QueryRoute::kSaved));
  request.text = search.query;
  request.saved_search_id = search.id;
  if (!request.dialect) request.dialect = TRY(read_dialect(search.dialect));
  if (request.zone.empty()) request.zone = stored_schedule(api, search).zone;
  if (request.from.empty() && request.to.empty()) {
    request.from = search.from;
    request.to = search.to;
  }
  answer_query(api, exchange, request);
  return {};
}

using SearchWork = Result<> (*)(Api&, const ExchangePtr&);

void submit_search_work(Api& api, SearchWork work, const ExchangePtr& exchange) {
  api.search_work.submit(exchange, [&api, work, exchange] {
    if (const Result<> done = work(api, exchange); !done)
      exchange->respond(request_failure(done.error()));
  });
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
                .parameters = std::move(parameters),
                .is_harmless = !path.ends_with("/share")});
  };
  add(Method::kGet, "", answer_with<list_searches>, {"limit", "offset"});
  add(Method::kPost, "", answer_with<create_search>, {"team"});
  add(Method::kGet, "/{id}", answer_with<show_search>, {"team"});
  add(Method::kPut, "/{id}", answer_with<replace_search>, {"team"});
  add(Method::kDelete, "/{id}", answer_with<delete_search>, {"team"});
  add(Method::kPost, "/{id}/share", answer_with<share_search>, {"team"});
  add(Method::kDelete, "/{id}/share", answer_with<share_search>, {"team"});
  add(Method::kPost, "/{id}/trigger", answer_with<trigger_search>, {"team"});
  add(Method::kPost, "/{id}/run", run_search, {"team"});
}

}  // namespace lynxdb::server
