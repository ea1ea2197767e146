#include "server/definitions/definition_routes.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "platform/config/server_config.h"
#include "server/definitions/definition_json.h"
#include "server/query/internal_query.h"
#include "server/routes/list_response.h"
#include "server/routes/routes.h"
#include "services/auth/audience.h"
#include "services/auth/caller.h"

namespace lynxdb::server {
namespace {

constexpr std::size_t kApplyBodyBytesMax = std::size_t{8} << 20U;

bool caller_may(const Request& request, auth::Permission permission) {
  return request.caller == nullptr || request.caller->may(permission);
}

Result<> require_of_caller(const Request& request, auth::Permission permission) {
  return request.caller == nullptr ? Result<>() : request.caller->require(permission);
}

// The caller's own audience. Unrestricted keys can name another.
Result<std::string> addressed_audience(const Request& request) {
  std::string own = auth::audience_of(request.caller.get());
  const std::string* named = request.query.find("audience");
  if (named == nullptr || *named == own) return own;
  if (own.empty()) return *named;
  return Error{ErrorCode::kForbidden, "a restricted key can only use its own audience",
               "leave out the audience parameter"};
}

// Whether a header such as `"3", "4"` has the revision. Proxies that compress add `W/`.
bool lists_revision(std::string_view tags, std::uint64_t revision) {
  if (tags == "*") return revision != 0;
  return tags == std::to_string(revision) ||
         tags.find(fmt::format("\"{}\"", revision)) != std::string_view::npos;
}

bool meets_conditions(const Request& request, const catalog::Plan& plan) {
  const std::uint64_t revision = plan.changes.front().revision;
  const auto match = request.headers.find("If-Match");
  const auto none_match = request.headers.find("If-None-Match");
  return (!match || lists_revision(*match, revision)) &&
         (!none_match || !lists_revision(*none_match, revision));
}

void add_revision_tag(std::uint64_t revision, Response& response) {
  if (revision != 0) response.headers.add("ETag", fmt::format("\"{}\"", revision));
}

}  // namespace

DefinitionRoutes::DefinitionRoutes(Parts parts, const config::ServerConfig& config)
    : parts_(std::move(parts)) {
  reload(config);
}

void DefinitionRoutes::reload(const config::ServerConfig& config) {
  const base::MutexLock lock(mutex_);
  config_ = std::make_shared<const config::ServerConfig>(config);
}

Result<> DefinitionRoutes::catch_up() const {
  constexpr int kAttempts = 5;  // Of a second each, to outlast an election.
  for (int attempt = 0; attempt < kAttempts; ++attempt)
    if (!parts_.catch_up || parts_.catch_up()) return {};
  return Error{ErrorCode::kUnavailable, "this node cannot reach the cluster's metadata",
               "see `lynxdb cluster status`"};
}

Result<const catalog::Kind*> DefinitionRoutes::addressed_kind(const Request& request,
                                                              bool writes) const {
  const catalog::Kind* kind = TRY(find_kind(parts_.kinds, request.path_parameters.get("kind")));
  TRY(require_of_caller(request, writes ? kind->write : kind->read));
  return kind;
}

Result<Response> DefinitionRoutes::list(const Request& request) {
  const ListPage page = TRY(read_list_page(request));
  const std::string audience = TRY(addressed_audience(request));
  const bool lists_all = TRY(flag_parameter(request, "all")) && audience.empty();
  catalog::Kinds kinds = parts_.kinds;
  if (request.path_parameters.find("kind") != nullptr)
    kinds = {TRY(addressed_kind(request, false)), 1};
  if (parts_.catch_up) parts_.catch_up();  // Without a quorum, reads use this node's state.
  const metadata::StatePtr state = parts_.metadata.state();
  std::vector<std::string> items;
  for (const catalog::Kind& kind : kinds) {
    if (!caller_may(request, kind.read)) continue;
    for (const metadata::RecordPtr& record : state->records.list(kind.name))
      if (lists_all || record->audience == audience) items.push_back(definition_json(*record));
  }
  return list_response(page, "definitions", items, "", "");
}

Result<Response> DefinitionRoutes::get(const Request& request) {
  const catalog::Kind* kind = TRY(addressed_kind(request, false));
  const std::string audience = TRY(addressed_audience(request));
  const std::string_view name = request.path_parameters.get("name");
  if (parts_.catch_up) parts_.catch_up();
  const auto record = parts_.metadata.state()->records.find(kind->name, name, audience);
  if (!record) return missing_definition(*kind, name);
  Response response = data_response(definition_json(*record));
  if (request.headers.get("Accept").starts_with("application/yaml")) {
    response.content_type = "application/yaml";
    response.body = record->body;
  }
  response.headers.add("Vary", "Accept");
  add_revision_tag(record->revision, response);
  return response;
}

Result<Response> DefinitionRoutes::put(const Request& request) {
  const catalog::Kind* kind = TRY(addressed_kind(request, true));
  const std::string_view name = request.path_parameters.get("name");
  catalog::Definition definition = TRY(read_definition(parts_.kinds, {request.body_view()}));
  if (definition.kind != kind || definition.name != name)
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("the body defines {} '{}', but the URL names {} '{}'",
                             definition.kind->name, definition.name, kind->name, name),
                 "use the same kind and name in both"};
  // Only its own keys create definitions for an audience, so a mistyped one cannot hide any.
  if (TRY(addressed_audience(request)) != auth::audience_of(request.caller.get()))
    TRY(get(request));
  return commit(request, {.puts = {std::move(definition)},
                          .precondition = std::bind_front(meets_conditions, std::cref(request))});
}

Result<Response> DefinitionRoutes::remove(const Request& request) {
  const catalog::Kind* kind = TRY(addressed_kind(request, true));
  return commit(request, {.deletes = {{kind, std::string(request.path_parameters.get("name"))}},
                          .precondition = std::bind_front(meets_conditions, std::cref(request))});
}

Result<Response> DefinitionRoutes::apply(const Request& request) {
  catalog::Edit edit{.from_apply = true};
  for (const catalog::Kind& kind : parts_.kinds)
    if (caller_may(request, kind.write)) edit.pruned.push_back(&kind);
  if (edit.pruned.empty()) TRY(require_of_caller(request, auth::Permission::kCluster));
  if (!TRY(flag_parameter(request, "prune"))) edit.pruned.clear();
  catalog::CheckedFiles checked =
      check_files(parts_.kinds, TRY(read_definition_files(request.body_view())));
  if (!checked.errors.empty()) return checked.errors.front();
  edit.puts = std::move(checked.definitions);
  for (const catalog::Definition& definition : edit.puts)
    TRY(require_of_caller(request, definition.kind->write));
  if (const std::string* seen = request.query.find("plan"))
    edit.precondition = [seen](const catalog::Plan& plan) { return plan.fingerprint() == *seen; };
  return commit(request, std::move(edit));
}

Result<Response> DefinitionRoutes::commit(const Request& request, catalog::Edit edit) {
  edit.audience = TRY(addressed_audience(request));
  edit.dry_run = TRY(flag_parameter(request, "dry_run"));
  if (!edit.dry_run) edit.log_end = parts_.log_end;
  std::shared_ptr<const config::ServerConfig> config;
  {
    const base::MutexLock lock(mutex_);
    config = config_;
  }
  const auto refresh = [this] { return catch_up(); };
  catalog::Plan plan =
      TRY(catalog::edit(parts_.metadata, refresh, edit, *config, parts_.clock.wall_ns()));
  if (plan.is_stale)
    return error_response(ApiError{.status = 412,
                                   .code = "PRECONDITION_FAILED",
                                   .message = "the stored definitions changed since you read them",
                                   .suggestion = "review the current version, then try again"});
  if (!edit.dry_run) audit(request, edit, plan);
  for (const auto& [kind, settle] : settlers_) {
    const auto is_of_kind = [kind](const catalog::Change& change) {
      return change.kind->name == kind;
    };
    if (!edit.dry_run && std::ranges::any_of(plan.changes, is_of_kind))
      std::ranges::move(settle(), std::back_inserter(plan.warnings));
  }
  Response response = data_response(definition_plan_json(plan, edit.dry_run));
  if (!edit.from_apply) add_revision_tag(plan.changes.front().revision, response);
  return response;
}

void DefinitionRoutes::audit(const Request& request, const catalog::Edit& edit,
                             const catalog::Plan& plan) const {
  for (const catalog::Change& change : plan.changes) {
    if (change.action == catalog::Change::Action::kUnchanged) continue;
    const std::string action(to_string(change.action));
    const std::string target = fmt::format("{} '{}'", change.kind->name, change.name);
    if (request.caller == nullptr) {
      parts_.log(base::Severity::kInfo,
                 fmt::format("definitions: {} {} from {}", action, target, request.client));
      continue;
    }
    request.caller->audit_change("definition",
                                 {.fields = {{"change", action},
                                             {"target", target},
                                             {"audience", edit.audience},
                                             {"before", change.before ? change.before->body : ""},
                                             {"after", change.text},
                                             {"request_id", request.id}}});
  }
}

void DefinitionRoutes::add_to(Router& router, base::ThreadPool& work) {
  const auto add = [&](Method method, const std::string& path,
                       Result<Response> (DefinitionRoutes::*handle)(const Request&),
                       std::vector<std::string_view> parameters) {
    const auto handler = [this, &work, handle](const ExchangePtr& exchange) {
      const bool is_queued = work.try_submit([this, handle, exchange] {
        if (exchange->cancelled()) return;
        Result<Response> response = (this->*handle)(exchange->request());
        exchange->respond(response ? *std::move(response) : request_failure(response.error()));
      });
      if (!is_queued)
        exchange->respond(error_response(
            Error{ErrorCode::kOverloaded, "too many requests for definitions are waiting"}));
    };
    router.add({.method = method,
                .pattern = "/api/v1/definitions" + path,
                .needs = auth::Permission::kQuery,  // The handlers add what each kind requires.
                .handler = handler,
                .body_bytes_max = method == Method::kPut ? kApplyBodyBytesMax : 0,
                .cancellable = method == Method::kGet,
                .parameters = std::move(parameters)});
  };
  for (const char* path : {"", "/{kind}"})
    add(Method::kGet, path, &DefinitionRoutes::list, {"all", "limit", "offset"});
  add(Method::kPut, "", &DefinitionRoutes::apply, {"dry_run", "prune", "plan"});
  add(Method::kGet, "/{kind}/{name}", &DefinitionRoutes::get, {"audience"});
  add(Method::kPut, "/{kind}/{name}", &DefinitionRoutes::put, {"audience", "dry_run"});
  add(Method::kDelete, "/{kind}/{name}", &DefinitionRoutes::remove, {"audience", "dry_run"});
}

}  // namespace lynxdb::server
