// /auth/...: keys, whose one a request has, and who was refused.
#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "data/event/json_writer.h"
#include "platform/base/json.h"
#include "platform/base/percent_encoding.h"
#include "server/auth/explain_rights.h"
#include "server/auth/gate.h"
#include "server/routes/list_response.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "services/auth/caller.h"
#include "services/auth/key_json.h"
#include "services/auth/ownership.h"
#include "services/auth/person.h"
#include "services/catalog/rule_authors.h"
#include "services/messages/change_barrier.h"

namespace lynxdb::server {
namespace {

Response issued_response(Api& api, const auth::IssuedKey& issued, std::string_view meta = {}) {
  const auto secrets = auth::secrets_of(api.metadata->state()->records, issued.key.id);
  Response response =
      data_response(auth::key_json(issued.key, api.clock.wall_ns(), issued.token, secrets), meta);
  response.status = 201;
  return response;
}

Result<Response> create_key(Api& api, const Request& request) {
  auto wanted = auth::read_key_request(request.body_view(), api.clock.wall_ns());
  if (!wanted) return request_failure(wanted.error());
  if (!wanted->is_root && !wanted->uses_roles() &&
      !base::Json(request.body_view())["scope"].is_string())
    return Error{ErrorCode::kInvalidArgument, "a key needs a scope or a role",
                 "name a role, or a scope: ingest for a shipper, query for a reader, or full"};
  TRY(api.gate.authority().check_defined(wanted->roles));
  const auth::IssuedKey issued = TRY(api.gate.authority().keys().create(*std::move(wanted)));
  request.caller->set_target("created " + auth::describe(issued.key));
  return issued_response(api, issued);
}

// It may have been revoked.
Result<metadata::ApiKeyPtr> key_with_id(Api& api, std::string_view id) {
  if (api.catch_up) api.catch_up();
  for (const metadata::ApiKeyPtr& key : api.gate.authority().keys().list())
    if (key->id == id) return key;
  return Error{ErrorCode::kNotFound, "no key has the id '" + std::string(id) + "'",
               "lynxdb keys list shows the ids"};
}

std::vector<metadata::RecordPtr> rules_of_key(Api& api, const metadata::ApiKeyPtr& key) {
  return catalog::rule_groups_by(api.metadata->state()->records,
                                 auth::Rights(key, nullptr).identity());
}

Result<Response> list_key_rules(Api& api, const Request& request) {
  const metadata::ApiKeyPtr key = TRY(key_with_id(api, request.path_parameters.get("id")));
  std::vector<std::string> items;
  for (const metadata::RecordPtr& group : rules_of_key(api, key)) {
    event::JsonWriter out(items.emplace_back());
    out.begin_object().member("group", group->name).member("kind", group->kind);
    if (!group->audience.empty()) out.member("audience", group->audience);
    auth::write_owner(out, group->audience, {});
    out.member("text", group->body).end_object();
  }
  return list_response({}, "groups", items, "", "");
}

// Without a successor they are paused.
Result<> hand_over_rules(Api& api, const Request& request, const metadata::ApiKeyPtr& key,
                         const metadata::ApiKeyPtr& successor) {
  const std::vector<metadata::RecordPtr> groups = rules_of_key(api, key);
  const std::string author = auth::Rights(key, nullptr).identity();
  if (successor == nullptr)
    TRY(catalog::pause_rules(*api.metadata, author));
  else
    TRY(catalog::reassign_rules(*api.metadata, author,
                                auth::Rights(successor, api.gate.authority().roles().get())));
  for (const metadata::RecordPtr& group : groups)
    request.caller->audit_change(
        "definition",
        {.fields = {{"change", successor == nullptr ? "pause" : "reassign to " + successor->id},
                    {"target", group->kind + " '" + group->name + "'"},
                    {"audience", group->audience},
                    {"request_id", request.id}}});
  return {};
}

bool is_last_root_key(Api& api, const metadata::ApiKey& key) {
  const auto is_active_root = [](const metadata::ApiKeyPtr& each) {
    return each->is_root && !each->is_revoked();
  };
  return key.is_root && !key.is_revoked() &&
         std::ranges::count_if(api.gate.authority().keys().list(), is_active_root) == 1;
}

Response last_root_key_refusal(std::string_view more = "") {
  return error_response(
      ApiError{.status = 409,
               .code = "LAST_ROOT_KEY",
               .message = "the last root key cannot be revoked" + std::string(more),
               .suggestion = "lynxdb keys rotate-root replaces it"});
}

// Rules are reassigned before the revocation, which would otherwise end their alerts.
// The evaluator stops a revoked key's rules by itself. Their records say so too, because the key
// may be forgotten or left out of a restore.
Result<Response> revoke_key(Api& api, const Request& request) {
  const metadata::ApiKeyPtr key = TRY(key_with_id(api, request.path_parameters.get("id")));
  std::string moved;
  if (const std::string* const id = request.query.find("reassign")) {
    const metadata::ApiKeyPtr successor = TRY(key_with_id(api, *id));
    if (successor->id == key->id || successor->is_revoked() ||
        successor->has_expired(api.clock.wall_ns()))
      return Error{ErrorCode::kInvalidArgument, "reassign must name another key that is active"};
    if (is_last_root_key(api, *key)) return last_root_key_refusal();
    TRY(hand_over_rules(api, request, key, successor));
    moved = "; its rules already belong to '" + successor->name + "'";
  }
  auto revoked = api.gate.authority().keys().revoke(key->id);
  if (!revoked && revoked.error().code == ErrorCode::kConflict) return last_root_key_refusal(moved);
  if (!revoked) {
    revoked.error().message += moved;
    return std::move(revoked).error();
  }
  request.caller->set_target("revoked " + auth::describe(**revoked));
  if (Result<> paused = hand_over_rules(api, request, key, nullptr); !paused)
    return std::move(paused).error().in("the key is revoked");
  return Response{.status = 204};
}

// In two steps: one command that succeeded after its 503 would leave nobody with a root key.
Result<Response> rotate_root(Api& api, const Request& request) {
  auth::Keyring& keys = api.gate.authority().keys();
  const metadata::ApiKey& old = *request.caller->key();
  const auth::IssuedKey issued =
      TRY(keys.create({.name = old.name, .description = old.description, .is_root = true}));
  const bool is_revoked = hand_over_rules(api, request, request.caller->presented_key(),
                                          std::make_shared<const metadata::ApiKey>(issued.key)) &&
                          keys.revoke(old.id);
  request.caller->set_target("created " + auth::describe(issued.key) +
                             (is_revoked ? ", revoked " + auth::describe(old) : ""));
  return issued_response(api, issued, is_revoked ? "" : R"({"not_revoked":")" + old.id + "\"}");
}

Result<Response> rotate_key(Api& api, const Request& request) {
  const metadata::ApiKeyPtr key = TRY(key_with_id(api, request.path_parameters.get("id")));
  const auto ends_ns = auth::read_rotation_request(request.body_view(), api.clock.wall_ns());
  if (!ends_ns) return request_failure(ends_ns.error());
  const auth::IssuedKey issued = TRY(api.gate.authority().keys().rotate(*key, *ends_ns));
  request.caller->set_target("rotated " + auth::describe(*key));
  return issued_response(api, issued);
}

Result<Response> end_key_overlap(Api& api, const Request& request) {
  const metadata::ApiKeyPtr key = TRY(key_with_id(api, request.path_parameters.get("id")));
  if (key->id == request.caller->key()->id && request.caller->key()->expires_ns != 0)
    return Error{ErrorCode::kConflict, "this request uses the old secret that it would end",
                 "log in with the new secret first, or rotate the key again if that is lost"};
  TRY(api.gate.authority().keys().end_old_secrets(*key));
  request.caller->set_target("ended the old secrets of " + auth::describe(*key));
  return Response{.status = 204};
}

Result<Response> change_key_mode(Api& api, const Request& request) {
  const base::Json body(request.body_view());
  const std::optional<auth::Mode> mode = metadata::key_mode_named(body["mode"].text());
  if (!mode)
    return Error{ErrorCode::kInvalidArgument, "mode must be enforce, observe or off",
                 R"(send {"mode":"off"}, or run lynxdb keys mode off)"};
  TRY(api.gate.authority().store_mode(*mode));
  const std::string name(to_string(*mode));
  request.caller->audit_change("mode", {.fields = {{"mode", name}, {"request_id", request.id}}});
  api.log(base::Severity::kWarning,
          "the mode of keys was set to " + name + " from " + request.client);
  return data_response(R"({"mode":")" + name + "\"}");
}

void list_keys(Api& api, const ExchangePtr& exchange) {
  const auto page = read_list_page(exchange->request());
  if (!page) return exchange->respond(error_response(page.error()));
  const bool with_revoked = exchange->request().query.get("all") == "true";
  std::vector<std::string> items;
  for (const metadata::ApiKeyPtr& key : api.gate.authority().keys().list())
    if (with_revoked || !key->is_revoked())
      items.push_back(auth::key_json(*key, api.clock.wall_ns(), "",
                                     auth::secrets_of(api.metadata->state()->records, key->id)));
  exchange->respond(list_response(*page, "keys", items, "", ""));
}

void auth_status(Api& api, const ExchangePtr& exchange) {
  const auth::Caller& caller = *exchange->request().caller;
  const metadata::ApiKey* key = caller.key();
  event::JsonObject out;
  out.member("mode", to_string(api.gate.authority().mode()));
  if (key != nullptr && auth::is_person(*key)) out.member("person", key->name);
  out.name("key").raw(key == nullptr ? "null" : auth::key_json(*key, api.clock.wall_ns()));
  out.member("can_edit", caller.may(auth::Permission::kEdit));
  out.member("can_edit_alerts", caller.may(auth::Permission::kAlerts));
  out.member("can_change_cluster", caller.may(auth::Permission::kCluster));
  out.member("can_edit_lookups", caller.may(auth::Permission::kTables));
  exchange->respond(data_response(out.finish()));
}

void explain_caller(Api& api, const ExchangePtr& exchange) {
  api.search_work.submit(exchange, [&api, exchange] {
    if (api.catch_up) api.catch_up();  // Another node may just have stored the key or a role.
    const Result<std::string> grants = explain_rights(api.gate, api.queries, exchange->request());
    exchange->respond(grants ? data_response(*grants) : error_response(grants.error()));
  });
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
  api.query.answer(exchange, [exchange](queries::QueryContext& context) {
    return find_refusals(context, exchange->request());
  });
}

}  // namespace

void run_key_change(Api& api, const ExchangePtr& exchange, KeyChange change) {
  const bool is_taken = api.gate.authority().submit([&api, exchange, change] {
    // Nobody would ever see the new key of a client that has left.
    Result<Response> response = exchange->cancelled()
                                    ? Error{ErrorCode::kCancelled, "the client disconnected"}
                                    : change(api, exchange->request());
    if (response && exchange->request().method != Method::kGet)
      for (const std::string& warning : api.barrier.await_nodes())
        response->headers.add("X-LynxDB-Warning", base::percent_encode(warning, " (),;:`"));
    exchange->respond(response ? *std::move(response) : error_response(response.error()));
  });
  if (!is_taken)
    exchange->respond(
        error_response(Error{ErrorCode::kUnavailable, "too many key changes are pending"}));
}

void AuthRouteAdder::operator()(Method method, const std::string& path, auth::Permission needs,
                                void (*handle)(Api&, const ExchangePtr&),
                                std::vector<std::string_view> parameters) const {
  const auto handler = [&all = api, needs, handle](const ExchangePtr& exchange) {
    if (needs == auth::Permission::kNone || exchange->request().caller)
      return handle(all, exchange);
    exchange->respond(error_response(Error{ErrorCode::kNotFound, "this server does not use keys",
                                           "start it with --auth, or set auth.enabled"}));
  };
  const bool has_body = method == Method::kPost || method == Method::kPut;
  router.add({.method = method,
              .pattern = "/api/v1/auth" + path,
              .needs = needs,
              .handler = handler,
              .body_bytes_max = has_body ? body_bytes_max : 0,
              .cancellable = method != Method::kDelete,
              .parameters = std::move(parameters)});
}

void add_auth_routes(Router& router, Api& api) {
  using enum auth::Permission;
  const AuthRouteAdder add{router, api, kSmallBodyBytes};
  add(Method::kPost, "/keys", kKeys, change_keys<create_key>);
  add(Method::kGet, "/keys", kKeys, list_keys, {"all", "limit", "offset"});
  add(Method::kDelete, "/keys/{id}", kKeys, change_keys<revoke_key>, {"reassign"});
  add(Method::kGet, "/keys/{id}/rules", kKeys, change_keys<list_key_rules>);
  add(Method::kPost, "/keys/{id}/rotate", kKeys, change_keys<rotate_key>);
  add(Method::kDelete, "/keys/{id}/old-secrets", kKeys, change_keys<end_key_overlap>);
  add(Method::kPost, "/rotate-root", kKeys, change_keys<rotate_root>);
  add(Method::kPut, "/mode", kKeys, change_keys<change_key_mode>);
  add(Method::kGet, "/refused", kAudit, list_refusals, {"from", "to", "limit", "offset"});
  add(Method::kGet, "/status", kAnyKey, auth_status);
  add(Method::kGet, "/explain", kAnyKey, explain_caller, {"name", "groups"});
}

}  // namespace lynxdb::server
