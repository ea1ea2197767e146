#include "server/auth/gate.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "data/event/json_object.h"
#include "platform/base/percent_encoding.h"
#include "server/auth/cross_site.h"
#include "server/auth/exposure.h"
#include "server/auth/local_caller.h"
#include "server/auth/people.h"
#include "services/auth/caller.h"
#include "services/auth/person.h"
#include "services/auth/token.h"
#include "services/catalog/kinds/receiver_secrets.h"
#include "services/catalog/rule_authors.h"

namespace lynxdb::server {
namespace {

// Our own header comes first: Authorization may be meant for a proxy on the way.
auth::Credentials credentials_of(const Request& head) {
  for (const std::string_view name : {"X-LynxDB-Token", "DD-API-KEY", "X-Amz-Firehose-Access-Key"})
    if (const std::string_view key = head.headers.get(name); !key.empty())
      return {.token = std::string(key)};
  return auth::read_authorization(head.headers.get("Authorization"));
}

ApiError missing_key(const Request& head) {
  const bool is_in_address = std::ranges::any_of(
      head.query.all(), [](const auto& parameter) { return auth::holds_token(parameter.second); });
  return {
      .status = 401,
      .code = "AUTH_REQUIRED",
      .message = is_in_address ? "a key in the URL is not accepted" : "the request has no API key",
      .suggestion = "send it in the header `Authorization: Bearer KEY`, or run lynxdb login"};
}

ApiError invalid_key(const char* message,
                     const char* suggestion =
                         "anyone with a root key can create a new one with lynxdb keys create") {
  return {.status = 401, .code = "INVALID_TOKEN", .message = message, .suggestion = suggestion};
}

// Some clients send a password only when they are asked for it. A browser is never asked: it would
// keep the key, and add it to requests that other pages make.
void add_challenge(const Request& head, Response& response) {
  response.headers.add("WWW-Authenticate", is_from_browser(head.headers)
                                               ? "Bearer realm=\"lynxdb\""
                                               : "Basic realm=\"lynxdb\", charset=\"UTF-8\"");
}

// Its body counts with any method, and may be several lines of JSON.
bool is_elasticsearch_search(std::string_view target) {
  std::string path = base::percent_decode(target);
  if (path.ends_with('/')) path.pop_back();
  return path.ends_with("/_search") || path.ends_with("/_msearch") || path.ends_with("/_count");
}

// What was asked, from the address and from a body of JSON.
void add_question(const Request& request, auth::AuditRecord& record) {
  std::string query;
  std::string parameters;
  // A delete's filter may hold the very secret, under whatever name it was sent by mistake.
  const bool is_delete = base::percent_decode(request.path).starts_with("/api/v1/deletes");
  // So may the sample events of a pipeline's test, which are sent before they are masked.
  const bool is_test = base::percent_decode(request.path).starts_with("/api/v1/pipelines/test");
  const auto add = [&](const std::string& name, std::string_view value) {
    if (is_test && name != "definitions" && name != "index" && name != "source") return;
    constexpr std::string_view kOfDeletes[] = {"id", "index", "from", "to", "now", "dry_run"};
    if (is_delete && std::ranges::count(kOfDeletes, name) == 0) return;
    if (name == "q" || name == "query")
      query = value;
    else if (name == "rules" || name == "definitions")  // A file that is tested.
      parameters +=
          (parameters.empty() ? "" : " ") + name + "=" + catalog::without_receivers(value);
    else
      parameters.append(parameters.empty() ? "" : " ").append(name).append("=").append(value);
  };
  for (const auto& [name, value] : request.path_parameters.all()) add(name, value);
  for (const auto& [name, value] : request.query.all()) add(name, value);
  // The body of a GET means nothing to our own routes, and must not take the place of what does.
  if (is_elasticsearch_search(request.path)) {
    add(query.empty() ? "query" : "body", request.body_view());
  } else if (request.method == Method::kPost) {
    if (const auto members =
            event::read_json_object(request.body_view(), event::RepeatedMember::kLastWins))
      for (const event::JsonMember& member : *members)
        if (member.json != "null")
          add(member.name, member.value.type() == event::Type::kString
                               ? std::string_view(member.value.as_string())
                               : member.json);
  }
  record.fields.emplace_back("query", std::move(query));
  record.fields.emplace_back("parameters", std::move(parameters));
}

bool is_dry_run_of(const Route& route, const Request& head) {
  return route.parameters && std::ranges::count(*route.parameters, "dry_run") > 0 &&
         head.query.get("dry_run") == "true";
}

// The routes that search. All that they read passes restricted_view().
bool is_open_to_auditors(const Route& route) {
  constexpr std::string_view kPrefixes[] = {
      "/api/v1/query",     "/api/v1/tail",    "/api/v1/events/", "/api/v1/fields",
      "/api/v1/histogram", "/api/v1/indexes", "/api/v1/sources"};
  return route.needs == auth::Permission::kQuery &&
         std::ranges::any_of(kPrefixes,
                             [&](auto prefix) { return route.pattern.starts_with(prefix); });
}

// A lost quorum must be diagnosed, so these go by the mode and keys that this node last knew.
bool is_status(const Route& route) {
  return route.needs == auth::Permission::kMonitor || route.needs == auth::Permission::kMetrics;
}

bool admits_nobody(const SignInSetup& setup, const auth::RoleSet& roles) {
  const bool has_sign_in = setup.provider != nullptr || !setup.config.proxy.user_header.empty();
  return has_sign_in && setup.rules.empty() && std::ranges::none_of(roles, [](const auto& entry) {
           return entry.second.role != nullptr && !entry.second.role->groups.empty();
         });
}

}  // namespace

Gate::Gate(auth::Authority& authority, base::Log log, const config::HttpConfig& http)
    : log_(std::move(log)),
      cors_origins_(http.cors_origins),
      authority_(authority),
      people_(std::make_unique<People>(authority_.clock(), log_)) {}

Gate::~Gate() = default;

void Gate::configure(const config::ServerConfig& config, const std::vector<std::string>& urls) {
  has_public_metrics_ = config.auth.public_metrics;
  const bool has_keys = config.auth.enabled || authority_.mode() != auth::Mode::kOff;
  people_->configure(has_keys ? config.auth.sign_in : config::SignInConfig());
  trusts_everyone_ = config.auth.is_waived;
  Setup next{config, urls, std::ranges::all_of(urls, is_loopback_url), config.http.allowed_hosts};
  if (!config.listen.host.empty()) next.host_names.push_back(config.listen.host);
  const std::vector<std::string> before = setting_warnings();
  {
    const base::MutexLock lock(mutex_);
    setup_ = std::make_shared<const Setup>(std::move(next));
  }
  for (const std::string& warning : setting_warnings())
    if (std::ranges::find(before, warning) == before.end()) log_(base::Severity::kWarning, warning);
}

std::shared_ptr<const Gate::Setup> Gate::setup() const {
  const base::MutexLock lock(mutex_);
  return setup_;
}

std::vector<std::string> Gate::setting_warnings() const {
  const std::shared_ptr<const Setup> now = setup();
  config::ServerConfig config = now->config;
  // On a reload, the authority learns of the settings after the gate.
  const auth::Mode mode = authority_.mode();
  const bool is_overruled =
      (config.auth.is_waived && mode != auth::Mode::kOff) ||
      (config.auth.mode == config::AuthMode::kObserve && mode == auth::Mode::kEnforce);
  if (mode == auth::Mode::kEnforce) config.auth.mode = config::AuthMode::kEnforce;
  if (mode == auth::Mode::kObserve && !config.auth.enabled)
    config.auth.mode = config::AuthMode::kObserve;
  if (mode != auth::Mode::kOff) config.auth.enabled = true;
  std::vector<std::string> all = exposure_warnings(config, now->urls);
  if (is_overruled)
    all.push_back("the mode of keys stays " + std::string(to_string(mode)) +
                  ", because a setting cannot lower it: run `lynxdb keys mode` with a root key");
  return all;
}

std::vector<std::string> Gate::warnings() const {
  const bool is_closed = admits_nobody(*people_->setup(), *authority_.roles());
  std::vector<std::string> all = setting_warnings();
  if (is_closed)
    all.emplace_back(
        "sign-in is configured, but nobody can sign in: set auth.groups, or give a role `groups`");
  return all;
}

void Gate::stop() { people_->stop(); }

Result<> Gate::check_web_page(const Request& head, const Route& route, auth::Mode mode) const {
  // Shippers may use any name. A page that sends events has an Origin.
  const bool is_shipper = (route.needs == auth::Permission::kIngest || route.is_handshake) &&
                          !head.headers.find("Origin");
  if (!is_shipper) {
    const std::shared_ptr<const Setup> now = setup();
    if (!now->config.http.allowed_hosts.empty() ||
        (now->is_on_loopback && mode != auth::Mode::kEnforce))
      TRY(check_host(head.headers, now->host_names));
  }
  // With enforced keys, admit() applies the stricter check_site() and audits the refusal.
  return mode == auth::Mode::kEnforce ? Result<>() : check_origin(head, cors_origins_);
}

Result<> Gate::check_own_site(const Request& request) const {
  return check_site(request.headers, true, cors_origins_);
}

bool Gate::shows_metric_names(const Request& request) {
  // A request has a caller only if its key was checked.
  if (request.caller != nullptr || authority_.mode() != auth::Mode::kEnforce ||
      setup()->config.auth.public_metric_names == "show")
    return true;
  // A scrape without a key is allowed, so it must not be audited as a refusal.
  if (!auth::holds_token(credentials_of(request).token)) return false;
  Request head = request;
  Route route;
  route.pattern = "/metrics";
  route.needs = auth::Permission::kMonitor;
  return !admit(head, route).has_value();
}

std::optional<ApiError> Gate::check_key(const metadata::ApiKey* key) {
  // Shippers drop what gets a 401.
  if (key == nullptr && !authority_.knows_keys())
    return ApiError{.status = 503,
                    .code = "UNAVAILABLE",
                    .message = "this node does not know the key, and cannot ask its cluster"};
  if (key == nullptr) return invalid_key("the API key is unknown");
  const std::int64_t now_ns = authority_.clock().wall_ns();
  if (auth::is_person(*key) && (key->is_revoked() || key->has_expired(now_ns)))
    return invalid_key(
        auth::is_session(*key) ? "the session has ended" : "the token has expired or was revoked",
        "sign in again, in a terminal with lynxdb login");
  if (auth::is_person(*key) && !people_->setup()->has_issued(*key))
    return invalid_key("this node has no settings for that sign-in",
                       "sign in again, or use an API key");
  if (key->is_revoked()) return invalid_key("the API key was revoked");
  if (key->has_expired(now_ns)) {
    ApiError expired = invalid_key("the API key has expired");
    expired.suggestion = "if it was rotated, use its new secret; " + expired.suggestion;
    return expired;
  }
  authority_.keys().note_use(*key, now_ns);
  return std::nullopt;
}

auth::RoleSetPtr Gate::roles_for(const metadata::ApiKey* key) const {
  return key != nullptr && key->uses_roles() ? authority_.roles() : nullptr;
}

Gate::Claim Gate::claim_of(const Request& head) {
  const auth::Credentials sent = credentials_of(head);
  // A proxy may pass on the password or token that was meant for itself.
  if (!auth::holds_token(sent.token))
    if (const auto sign_in = people_->setup(); !sign_in->named_by_proxy(head).empty()) {
      const Result<metadata::ApiKeyPtr> key = sign_in->key_by_proxy(head, *authority_.roles());
      if (!key) return {.is_ambient = true, .refusal = api_error(key.error())};
      return {.key = *key, .is_ambient = true};
    }
  if (sent.token.empty()) return {.is_ambient = sent.is_basic, .refusal = missing_key(head)};
  const metadata::ApiKeyPtr key = authority_.keys().find(sent.token);
  Claim claim{.key = key, .is_ambient = sent.is_basic, .refusal = check_key(key.get())};
  if (claim.refusal || !key->memberships) return claim;
  const Result<metadata::ApiKeyPtr> current = present_rights(*key);
  if (!current) claim.refusal = api_error(current.error());
  claim.key = current ? *current : key;
  return claim;
}

Result<metadata::ApiKeyPtr> Gate::present_rights(const metadata::ApiKey& token) const {
  return std::make_shared<const metadata::ApiKey>(
      TRY(auth::present_rights(token, people_->setup()->rules, *authority_.roles())));
}

// What fails here is tried again with the person's next request.
void Gate::follow_proxy_groups(const Request& head) {
  const auto sign_in = people_->setup();
  const std::string person(sign_in->named_by_proxy(head));
  if (person.empty()) return;
  const Result<std::vector<std::string>> groups = sign_in->groups_by_proxy(head);
  if (!groups) return;
  if (!authority_.keys().outdated(person, *groups).empty() ||
      catalog::has_outdated_author(authority_.store().state()->records, person, *groups))
    authority_.submit([&authority = authority_, person, now = *groups] {
      (void)catalog::follow_groups(authority, person, now);
    });
}

bool Gate::defers(const Route& route) const {
  return route.needs != auth::Permission::kNone && !is_status(route) && authority_.is_catching_up();
}

std::optional<Response> Gate::admit(Request& head, const Route& route) {
  if (route.needs == auth::Permission::kNone) return std::nullopt;
  const bool is_public = route.needs == auth::Permission::kMetrics && has_public_metrics_;
  if (!is_status(route) && !authority_.knows_mode())
    return refusal_response(
        route.refusal, head,
        {.status = 503,
         .code = "UNAVAILABLE",
         .message = "this node has not heard from its cluster since it started, so it does not "
                    "know whether keys are required",
         .suggestion = "lynxdb cluster status names the missing nodes"});
  const auth::Mode mode = authority_.mode();
  Result<> allowed = check_web_page(head, route, mode);
  if (allowed && mode != auth::Mode::kOff && !is_public)
    if (std::optional<Response> refusal = check_caller(head, route, mode)) return refusal;
  // Sending events, which must be fast, has no use for it.
  if (route.needs != auth::Permission::kIngest || route.method != Method::kPost)
    head.is_trusted = mode == auth::Mode::kEnforce || trusts_everyone_ || is_local_caller(head);
  // Without keys, the routes for keys and sessions only say that there are none.
  const bool is_absent = mode == auth::Mode::kOff && route.pattern.starts_with("/api/v1/auth/");
  if (allowed && route.may_remove() && !is_absent && !is_dry_run_of(route, head))
    allowed = check_may_remove(head, route.needs, "this operation");
  if (allowed) return std::nullopt;
  return refusal_response(route.refusal, head, api_error(allowed.error()));
}

std::optional<Response> Gate::check_caller(Request& head, const Route& route, auth::Mode mode) {
  const Claim claim = claim_of(head);
  if (claim.is_ambient) follow_proxy_groups(head);
  head.caller = std::make_shared<auth::Caller>(
      auth::Caller::Request{.key = claim.key,
                            .needs = route.needs,
                            .only_observes = mode == auth::Mode::kObserve,
                            .client = head.client,
                            .user_agent = std::string(head.headers.get("User-Agent")),
                            .route = head.method_text + " " + route.pattern,
                            .roles = roles_for(claim.key.get()),
                            .id = head.id,
                            .claimed_user = std::string(head.headers.get("X-Grafana-User"))},
      authority_.audit());
  // First, so that another page does not even learn whether a key is valid.
  Result<> allowed = check_site(head.headers, claim.is_ambient, cors_origins_);
  const bool audits = head.caller->only_audits() && is_open_to_auditors(route);
  if (allowed && !claim.refusal && !audits) allowed = head.caller->rights().check(route.needs);
  const std::optional<ApiError> refusal = allowed ? claim.refusal : api_error(allowed.error());
  if (!refusal) return std::nullopt;
  ++refused_;
  if (head.caller->deny({ErrorCode::kForbidden, refusal->message})) return std::nullopt;
  Response response = refusal_response(route.refusal, head, *refusal);
  if (refusal->status == 401) add_challenge(head, response);
  return response;
}

std::function<bool()> Gate::watch(const Request& request) {
  const bool has_key = request.caller != nullptr && request.caller->key() != nullptr;
  const auth::Mode mode = request.caller == nullptr         ? auth::Mode::kOff
                          : request.caller->only_observes() ? auth::Mode::kObserve
                                                            : auth::Mode::kEnforce;
  Request head;
  head.headers = request.headers;
  head.peer = request.peer;
  return [this, mode, head,
          before = has_key ? std::optional(request.caller->rights()) : std::nullopt] {
    if (authority_.mode() != mode) return false;
    if (!before) return true;
    const Claim now = claim_of(head);
    return !now.refusal &&
           before->grants_same(auth::Rights(now.key, roles_for(now.key.get()).get()));
  };
}

void Gate::audit(const Request& request, const Response& response) {
  if (request.caller->is_audited()) {
    auth::AuditRecord details{.fields = {}, .status = response.status};
    add_question(request, details);
    const bool is_complete = response.stream == nullptr && response.status != 202;
    if (is_complete) request.caller->count_bytes(response.body.size());
    request.caller->audit(std::move(details),
                          request.method != Method::kGet && request.method != Method::kHead,
                          is_complete);
  }
  // Refusals are answered on the connection's thread, which must not wait.
  if (response.status < 400) request.caller->await_changes();
}

void Gate::audit_result(const Request& request, const std::string& query_id) {
  if (request.caller == nullptr || !request.caller->is_audited()) return;
  auth::AuditRecord details{.fields = {{"query_id", query_id}}};
  add_question(request, details);
  request.caller->audit_result(std::move(details));
}

}  // namespace lynxdb::server
