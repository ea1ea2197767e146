// /auth/sign-in, /auth/session(s) and /auth/tokens: people sign in, make tokens, and sign out.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "data/event/json_object.h"
#include "data/event/json_writer.h"
#include "server/auth/gate.h"
#include "server/auth/people.h"
#include "server/routes/list_response.h"
#include "server/routes/routes.h"
#include "services/auth/caller.h"
#include "services/auth/key_json.h"
#include "services/auth/person.h"
#include "services/catalog/rule_authors.h"
#include "services/messages/change_barrier.h"

namespace lynxdb::server {
namespace {

constexpr std::size_t kArrivalBytesMax = std::size_t{32} << 10U;

std::string provider_name(const config::SignInConfig::Oidc& oidc) {
  if (!oidc.name.empty()) return oidc.name;
  const std::string host = oidc.issuer.substr(oidc.issuer.find("//") + 2);
  return host.substr(0, host.find('/'));
}

Response never_cached(Response response) {
  response.headers.add("Cache-Control", "no-store");
  return response;
}

void show_ways_in(Api& api, const ExchangePtr& exchange) {
  const auto setup = api.gate.people().setup();
  event::JsonObject out;
  if (setup->provider != nullptr)
    out.member("provider", provider_name(setup->config.oidc))
        .member("page", setup->config.oidc.redirect_url);
  out.member("proxy", !setup->named_by_proxy(exchange->request()).empty());
  exchange->respond(never_cached(data_response(out.finish())));
}

auth::AuditRecord record_about(std::string_view person, const char* action,
                               const Request& request) {
  constexpr std::size_t kShownBytesMax = 200;
  return {.fields = {{"action", action},
                     {"key", std::string(person.substr(0, kShownBytesMax))},
                     {"person", std::string(person.substr(0, kShownBytesMax))},
                     {"client", request.client},
                     {"user_agent",
                      std::string(request.headers.get("User-Agent").substr(0, kShownBytesMax))}}};
}

void audit_session(Api& api, const char* action, const Request& request,
                   const metadata::ApiKey& session) {
  auth::AuditRecord record = record_about(session.name, action, request);
  record.fields.emplace_back("key_id", session.id);
  record.fields.emplace_back("target", auth::describe(session));
  api.gate.authority().audit()->add_change(record);
  api.gate.authority().audit()->drain(auth::AuditLog::kChangePatience);
}

Response refuse_sign_in(Api& api, const Request& request, std::string_view person,
                        const ApiError& why) {
  auth::AuditRecord record = record_about(person, "refused", request);
  record.fields.emplace_back("wanted", "sign-in");
  record.fields.emplace_back("reason", why.message);
  record.fields.emplace_back("mode", "enforce");
  api.gate.authority().audit()->add_refusal(std::move(record));
  return error_response(why);
}

// Never 503, which balancers send again to another node: a code is good only once.
ApiError sign_in_failure(const Error& error) {
  if (error.code == ErrorCode::kForbidden) return api_error(error);
  return {.status = 502,
          .code = "SIGN_IN_FAILED",
          .message = error.message,
          .suggestion = error.suggestion};
}

Response begin_sign_in(Api& api, const SignInSetup& setup, const Request& request) {
  const Result<signin::Departure> departure = setup.provider->begin();
  if (!departure) return refuse_sign_in(api, request, "", sign_in_failure(departure.error()));
  event::JsonObject out;
  out.member("url", departure->url).member("attempt", departure->attempt);
  return data_response(out.finish());
}

Result<signin::Arrival> read_arrival(std::string_view body) {
  constexpr auto kMembers = std::to_array<std::string_view>({"attempt", "answer"});
  const auto members = TRY(event::read_known_members(body, kMembers));
  std::string attempt;
  Parameters answer;
  for (const event::JsonMember& member : members) {
    if (member.name == "attempt") attempt = TRY(member.string());
    if (member.name == "answer") answer = parse_query_string(TRY(member.string()));
  }
  const auto said = [&answer](std::string_view name) { return std::string(answer.get(name)); };
  return signin::Arrival{.attempt = std::move(attempt),
                         .state = said("state"),
                         .code = said("code"),
                         .issuer = said("iss"),
                         .error = said("error"),
                         .error_description = said("error_description")};
}

Response finish_sign_in(Api& api, const SignInSetup& setup, const Request& request) {
  const Result<signin::Arrival> arrival = read_arrival(request.body_view());
  if (!arrival) return request_failure(arrival.error());
  const Result<signin::Identity> person = setup.provider->finish(*arrival);
  if (!person) return refuse_sign_in(api, request, "", sign_in_failure(person.error()));
  if (api.catch_up) api.catch_up();  // The session keeps only the groups that roles list now.
  // Groups that the provider withheld were not left, and must not pause the person's rules.
  const Result<> followed =
      person->omits_groups
          ? Result<>()
          : catalog::follow_groups(api.gate.authority(), person->name, person->groups);
  if (!followed)
    return refuse_sign_in(api, request, person->name, sign_in_failure(followed.error()));
  const Result<metadata::ApiKey> rights =
      auth::rights_of(person->name, person->groups, setup.rules, person->omits_groups,
                      api.gate.authority().roles().get());
  const Result<auth::IssuedKey> session =
      rights ? api.gate.authority().keys().open_session(*rights, setup.config.oidc.session_duration,
                                                        setup.config.oidc.issuer)
             : rights.error();
  if (!session) return refuse_sign_in(api, request, person->name, sign_in_failure(session.error()));
  audit_session(api, "sign-in", request, session->key);
  api.barrier.await_nodes();
  std::string meta;
  event::JsonWriter(meta).begin_object().member("sign_out_url", person->sign_out_url).end_object();
  Response response =
      data_response(auth::key_json(session->key, api.clock.wall_ns(), session->token), meta);
  response.status = 201;
  return response;
}

template <Response (*Step)(Api&, const SignInSetup&, const Request&)>
void with_provider(Api& api, const ExchangePtr& exchange) {
  const auto setup = api.gate.people().setup();
  if (setup->provider == nullptr)
    return exchange->respond(
        error_response(Error{ErrorCode::kNotFound, "this node has no provider to sign in with",
                             "set auth.oidc.issuer"}));
  if (const Result<> from_here = api.gate.check_own_site(exchange->request()); !from_here)
    return exchange->respond(error_response(from_here.error()));
  const bool is_taken = api.gate.people().submit([&api, setup, exchange] {
    if (!exchange->cancelled())
      exchange->respond(never_cached(Step(api, *setup, exchange->request())));
  });
  if (!is_taken)
    exchange->respond(error_response(
        Error{ErrorCode::kOverloaded, "too many sign-ins are waiting for the provider"}));
}

Result<Response> sign_out(Api& api, const Request& request) {
  const metadata::ApiKey* key = request.caller->key();
  if (key == nullptr || !auth::is_session(*key))
    return Error{ErrorCode::kNotFound, "the request belongs to no session"};
  TRY(api.gate.authority().keys().end_session(key->id));
  audit_session(api, "sign-out", request, *key);
  return Response{.status = 204};
}

// A session takes its person's tokens along: whoever had it may have made them.
Result<Response> end_session(Api& api, const Request& request) {
  auth::Keyring& keys = api.gate.authority().keys();
  const metadata::ApiKeyPtr ended = TRY(keys.end_session(request.path_parameters.get("id")));
  std::string target = "ended " + auth::describe(*ended);
  request.caller->set_target(target);
  if (!auth::is_session(*ended)) return Response{.status = 204};
  for (const metadata::ApiKeyPtr& token : keys.tokens(ended->name)) {
    TRY(keys.end(*token));
    request.caller->set_target(target += ", " + token->id);
  }
  return Response{.status = 204};
}

// For someone who has left: also when nothing of theirs is signed in, as behind a proxy.
Result<Response> sign_out_person(Api& api, const Request& request) {
  const std::string name(request.path_parameters.get("name"));
  if (api.catch_up) api.catch_up();
  auth::Keyring& keys = api.gate.authority().keys();
  std::vector<std::string> done;
  const auto note = [&](std::string text) {
    done.push_back(std::move(text));
    request.caller->set_target(fmt::format("'{}': {}", name, fmt::join(done, ", ")));
  };
  // Sessions first, so that none makes another token.
  for (const metadata::ApiKeyPtr& session : keys.sessions()) {
    if (session->name != name) continue;
    TRY(keys.end(*session));
    note("ended " + session->id);
  }
  for (const metadata::ApiKeyPtr& token : keys.tokens(name)) {
    TRY(keys.end(*token));
    note("ended " + token->id);
  }
  const auto rules = catalog::rule_groups_by(api.metadata->state()->records, "person:" + name);
  TRY(catalog::pause_rules(*api.metadata, "person:" + name));
  for (const metadata::RecordPtr& record : rules)
    note(fmt::format("paused {} '{}'", record->kind, record->name));
  if (done.empty())
    return Error{ErrorCode::kNotFound,
                 "'" + name + "' is not signed in, and has no rules or scheduled searches",
                 "lynxdb keys sessions shows who is"};
  std::string text;
  event::JsonWriter(text).begin_object().name("changes").strings(done).end_object();
  return data_response(text);
}

// A token whose owner has lost its rights is shown without any.
std::vector<std::string> token_items(Api& api, std::string_view person) {
  std::vector<std::string> items;
  for (const metadata::ApiKeyPtr& token : api.gate.authority().keys().tokens(person)) {
    metadata::ApiKey idle = *token;
    idle.scope = metadata::KeyScope::kNone;
    idle.roles.clear();
    const Result<metadata::ApiKeyPtr> current = api.gate.present_rights(*token);
    items.push_back(auth::key_json(current ? **current : idle, api.clock.wall_ns()));
  }
  return items;
}

// Tokens come first, so that a client can end the entries in this order.
void list_sessions(Api& api, const ExchangePtr& exchange) {
  const auto page = read_list_page(exchange->request());
  if (!page) return exchange->respond(error_response(page.error()));
  const std::int64_t now_ns = api.clock.wall_ns();
  std::vector<std::string> items = token_items(api, "");
  for (const metadata::ApiKeyPtr& session : api.gate.authority().keys().sessions())
    if (!session->has_expired(now_ns))
      items.push_back(auth::key_json(*api.gate.present_rights(*session).value(), now_ns));
  exchange->respond(list_response(*page, "sessions", items, "", ""));
}

// A token that could make tokens would never run out.
Result<const metadata::ApiKey*> token_owner(const Request& request) {
  const metadata::ApiKey* key = request.caller->key();
  if (key != nullptr && auth::is_person(*key) && !auth::is_personal_token(*key)) return key;
  return request.caller->refuse_always({ErrorCode::kForbidden,
                                        "only a signed-in person can manage personal tokens",
                                        "sign in to the web UI, or run lynxdb login --sso"});
}

void audit_token(const Request& request, const char* change, const metadata::ApiKey& token) {
  request.caller->audit_change("token", {.fields = {{"change", change},
                                                    {"target", auth::describe(token)},
                                                    {"request_id", request.id}}});
}

Result<Response> create_token(Api& api, const Request& request) {
  const metadata::ApiKey& owner = *TRY(token_owner(request));
  if (auth::is_session(owner) && auth::provider_mark_of(owner).empty())
    return Error{ErrorCode::kForbidden, "the session is from before the upgrade", "sign in again"};
  const auto wanted = auth::read_token_request(request.body_view(), owner, api.clock.wall_ns());
  if (!wanted) return request_failure(wanted.error());
  if (const auto rights = api.gate.present_rights(*wanted); !rights)
    return request.caller->refuse_always(rights.error());
  const auth::IssuedKey issued = TRY(api.gate.authority().keys().create_token(*wanted, owner));
  const metadata::ApiKey token = *TRY(api.gate.present_rights(issued.key));
  audit_token(request, "create", token);
  Response response = data_response(auth::key_json(token, api.clock.wall_ns(), issued.token));
  response.status = 201;
  return never_cached(std::move(response));
}

Result<Response> list_tokens(Api& api, const Request& request) {
  const std::vector<std::string> items = token_items(api, TRY(token_owner(request))->name);
  return list_response(TRY(read_list_page(request)), "tokens", items, "", "");
}

Result<Response> revoke_token(Api& api, const Request& request) {
  auth::Keyring& keys = api.gate.authority().keys();
  const std::string_view id = request.path_parameters.get("id");
  if (std::ranges::count(keys.tokens(TRY(token_owner(request))->name), id, &metadata::ApiKey::id) ==
      0)
    return Error{ErrorCode::kNotFound, "you have no token with that id",
                 "lynxdb keys tokens shows the ids"};
  audit_token(request, "revoke", *TRY(keys.end_session(id)));
  return Response{.status = 204};
}

}  // namespace

void add_sign_in_routes(Router& router, Api& api) {
  using enum auth::Permission;
  const AuthRouteAdder add{router, api, kArrivalBytesMax};
  add(Method::kGet, "/sign-in", kNone, show_ways_in);
  add(Method::kPost, "/sign-in", kNone, with_provider<begin_sign_in>);
  add(Method::kPost, "/session", kNone, with_provider<finish_sign_in>);
  add(Method::kDelete, "/session", kAnyKey, change_keys<sign_out>);
  add(Method::kGet, "/sessions", kSessions, list_sessions, {"limit", "offset"});
  add(Method::kDelete, "/sessions/{id}", kSessions, change_keys<end_session>);
  add(Method::kDelete, "/people/{name}", kSessions, change_keys<sign_out_person>);
  add(Method::kPost, "/tokens", kAnyKey, change_keys<create_token>);
  add(Method::kGet, "/tokens", kAnyKey, change_keys<list_tokens>, {"limit", "offset"});
  add(Method::kDelete, "/tokens/{id}", kAnyKey, change_keys<revoke_token>);
}

}  // namespace lynxdb::server
