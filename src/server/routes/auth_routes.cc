// /auth/...: keys, whose one a request has, and who was refused.
#include <utility>

#include "data/event/json_writer.h"
#include "server/auth/gate.h"
#include "server/routes/list_response.h"
#include "server/routes/routes.h"
#include "services/auth/caller.h"
#include "services/auth/key_json.h"
#include "services/auth/person.h"

namespace lynxdb::server {
namespace {

Response issued_response(Api& api, const auth::IssuedKey& issued, std::string_view meta = {}) {
  Response response =
      data_response(auth::key_json(issued.key, api.clock.wall_ns(), issued.token), meta);
  response.status = 201;
  return response;
}

Result<Response> create_key(Api& api, const Request& request) {
  auto wanted = auth::read_key_request(request.body_view(), api.clock.wall_ns());
  if (!wanted && wanted.error().code == ErrorCode::kParse)
    return error_response(ApiError{.code = "INVALID_JSON", .message = wanted.error().message});
  if (!wanted) return wanted.error();
  const auth::IssuedKey issued = TRY(api.gate.authority().keys().create(*std::move(wanted)));
  request.caller->set_target("created " + auth::describe(issued.key));
  return issued_response(api, issued);
}

Result<Response> revoke_key(Api& api, const Request& request) {
  const auto revoked = api.gate.authority().keys().revoke(request.path_parameters.get("id"));
  if (!revoked && revoked.error().code == ErrorCode::kConflict)
    return error_response(ApiError{.status = 409,
                                   .code = "LAST_ROOT_KEY",
                                   .message = "the last root key cannot be revoked",
                                   .suggestion = "lynxdb keys rotate-root replaces it"});
  if (!revoked) return revoked.error();
  request.caller->set_target("revoked " + auth::describe(**revoked));
  Response response;
  response.status = 204;
  return response;
}

// In two steps: one command that succeeded after its 503 would leave nobody with a root key.
Result<Response> rotate_root(Api& api, const Request& request) {
  auth::Keyring& keys = api.gate.authority().keys();
  const metadata::ApiKey& old = *request.caller->key();
  const auth::IssuedKey issued =
      TRY(keys.create({.name = old.name, .description = old.description, .is_root = true}));
  const bool is_revoked = keys.revoke(old.id).has_value();
  request.caller->set_target("created " + auth::describe(issued.key) +
                             (is_revoked ? ", revoked " + auth::describe(old) : ""));
  return issued_response(api, issued, is_revoked ? "" : R"({"not_revoked":")" + old.id + "\"}");
}

template <Result<Response> (*Change)(Api&, const Request&)>
void change_keys(Api& api, const ExchangePtr& exchange) {
  const bool is_taken = api.gate.authority().submit([&api, exchange] {
    // Nobody would ever see the new key of a client that has left.
    Result<Response> response = exchange->cancelled()
                                    ? Error{ErrorCode::kCancelled, "the client disconnected"}
                                    : Change(api, exchange->request());
    exchange->respond(response ? *std::move(response) : error_response(response.error()));
  });
  if (!is_taken)
    exchange->respond(
        error_response(Error{ErrorCode::kUnavailable, "too many key changes are pending"}));
}

void list_keys(Api& api, const ExchangePtr& exchange) {
  const auto page = read_list_page(exchange->request());
  if (!page) return exchange->respond(error_response(page.error()));
  const bool with_revoked = exchange->request().query.get("all") == "true";
  std::vector<std::string> items;
  for (const metadata::ApiKeyPtr& key : api.gate.authority().keys().list())
    if (with_revoked || !key->is_revoked())
      items.push_back(auth::key_json(*key, api.clock.wall_ns()));
  exchange->respond(list_response(*page, "keys", items, "", ""));
}

void auth_status(Api& api, const ExchangePtr& exchange) {
  const metadata::ApiKey* key = exchange->request().caller->key();
  std::string text;
  event::JsonWriter out(text);
  out.begin_object().member("mode", to_string(api.gate.authority().mode()));
  if (key != nullptr && auth::is_person(*key)) out.member("person", key->name);
  out.name("key")
      .raw(key == nullptr ? "null" : auth::key_json(*key, api.clock.wall_ns()))
      .end_object();
  exchange->respond(data_response(text));
}

Result<Response> find_refusals(queries::QueryContext& context, const Request& request) {
  const ListPage page = TRY(read_list_page(request));
  const std::string_view from = request.query.get("from");
  const queries::TimeBounds bounds =
      TRY(context.time_bounds(from.empty() ? "-24h" : from, request.query.get("to")));
  const auto running = TRY(context.start_text(
      R"(FROM _audit | where action="refused" | fillnull value="" client, user_agent, key, wanted, mode)"
      " | stats sum(count) AS requests, max(_time) AS last_seen by client, user_agent, key, "
      "wanted, reason, mode"
      " | sort -last_seen | head " +
          std::to_string(context.limits().rows_max),
      bounds));
  std::vector<std::string> items;
  while (const std::optional<event::EventBatch> batch = TRY(running->next())) {
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      event::JsonWriter out(items.emplace_back());
      out.begin_object();
      for (const char* name :
           {"client", "user_agent", "key", "wanted", "reason", "mode", "requests", "last_seen"})
        out.member(name, (*batch->find(name))->view(row));
      out.end_object();
    }
  }
  context.finished(*running);
  return list_response(page, "refused", items, "", "");
}

void list_refusals(Api& api, const ExchangePtr& exchange) {
  if (api.gate.authority().audit()->is_refused())
    return exchange->respond(error_response(
        Error{ErrorCode::kConflict,
              "the index _audit is not accepting records, so the list would be incomplete",
              "look for audit: in the server's log; there may be 1000 indexes already"}));
  api.query.submit(exchange, api.query.limits().sync_timeout,
                   [&api, exchange](queries::QueryContext& context) {
                     Result<Response> response = find_refusals(context, exchange->request());
                     return response ? *std::move(response) : api.query.failure(response.error());
                   });
}

}  // namespace

Response keys_are_off() {
  return error_response(Error{ErrorCode::kNotFound, "this server does not use keys",
                              "start it with --auth, or set auth.enabled"});
}

void add_auth_routes(Router& router, Api& api) {
  using enum auth::Permission;
  const auto add = [&](Method method, const std::string& path, auth::Permission needs,
                       void (*handle)(Api&, const ExchangePtr&),
                       std::vector<std::string_view> parameters = {}) {
    const auto with_keys_on = [&api, handle](const ExchangePtr& exchange) {
      if (exchange->request().caller != nullptr) return handle(api, exchange);
      exchange->respond(keys_are_off());
    };
    router.add({.method = method,
                .pattern = "/api/v1/auth" + path,
                .needs = needs,
                .handler = with_keys_on,
                .body_bytes_max = method == Method::kPost ? kSmallBodyBytes : 0,
                .cancellable = method != Method::kDelete,
                .parameters = std::move(parameters)});
  };
  add(Method::kPost, "/keys", kKeys, change_keys<create_key>);
  add(Method::kGet, "/keys", kKeys, list_keys, {"all", "limit", "offset"});
  add(Method::kDelete, "/keys/{id}", kKeys, change_keys<revoke_key>);
  add(Method::kPost, "/rotate-root", kKeys, change_keys<rotate_root>);
  add(Method::kGet, "/refused", kAudit, list_refusals, {"from", "to", "limit", "offset"});
  add(Method::kGet, "/status", kAnyKey, auth_status);
}

}  // namespace lynxdb::server
