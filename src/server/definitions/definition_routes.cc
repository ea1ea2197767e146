#include "server/definitions/definition_routes.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "platform/base/stop_scope.h"
#include "platform/config/server_config.h"
#include "server/auth/local_caller.h"
#include "server/auth/named_audience.h"
#include "server/definitions/definition_json.h"
#include "server/query/internal_query.h"
#include "server/routes/list_response.h"
#include "server/routes/long_request.h"
#include "server/routes/revision_conditions.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "services/auth/audience.h"
#include "services/auth/caller.h"
#include "services/catalog/kinds/view.h"
#include "services/catalog/search_table.h"
#include "services/catalog/sharing.h"
#include "services/catalog/versions.h"
#include "services/tables/query_writer.h"

namespace lynxdb::server {
namespace {

constexpr std::size_t kApplyBodyBytesMax = std::size_t{8} << 20U;

bool caller_may(const Request& request, auth::Permission permission) {
  return request.caller == nullptr || request.caller->may(permission);
}

Result<> require_of_caller(const Request& request, auth::Permission permission) {
  return request.caller == nullptr ? Result<>() : request.caller->require(permission);
}

const auth::Rights* rights_of_caller(const Request& request) {
  return request.caller == nullptr ? nullptr : &request.caller->rights();
}

// Dashboards and saved searches belong to everyday use, and have earlier versions to return to. So
// do the other kinds that teams own, as long as they are not deleted. The server's own kinds decide
// what is kept and who may do what, except for a new view.
Result<> check_removals(const Request& request, const catalog::Plan& plan) {
  using Action = catalog::Change::Action;
  for (const catalog::Change& change : plan.changes) {
    const catalog::Kind& kind = *change.kind;
    const bool is_delete = change.action == Action::kDelete;
    if (change.action == Action::kUnchanged || kind.write == auth::Permission::kEdit ||
        (!kind.is_global() && !is_delete) ||
        (kind.name == catalog::kViewKind.name && change.action == Action::kCreate &&
         !plan.is_destructive))
      continue;
    TRY(check_may_remove(
        request, kind.write,
        fmt::format("{} {} '{}'", is_delete ? "deleting" : "changing", kind.name, change.name)));
  }
  return {};
}

catalog::CheckedFiles check_unless_abandoned(catalog::Kinds kinds,
                                             std::span<const catalog::SourceFile> files,
                                             Exchange* exchange) {
  const LongRequest work(exchange);
  const auto must_stop = [&work] { return !work.proceed(); };
  const base::StopScope stop(must_stop);
  return check_files(kinds, files);
}

std::string_view audited_change_name(const catalog::Edit& edit, const catalog::Change& change) {
  constexpr std::array kHandovers = {"", "adopt", "share", "unshare"};
  if (edit.handover == catalog::Edit::Handover::kNone) return to_string(change.action);
  return kHandovers.at(static_cast<std::size_t>(edit.handover));
}

void add_revision_tag(std::uint64_t revision, Response& response) {
  if (revision != 0) response.headers.add("ETag", fmt::format("\"{}\"", revision));
}

}  // namespace

std::function<bool(const catalog::Plan&)> definition_conditions(const Request& request) {
  return [&request](const catalog::Plan& plan) {
    const std::string* const seen = request.query.find("plan");
    return meets_revision_conditions(request, plan.changes.front().revision) &&
           (seen == nullptr || plan.fingerprint() == *seen);
  };
}

Response stale_plan_response() {
  return error_response(ApiError{.status = 412,
                                 .code = "PRECONDITION_FAILED",
                                 .message = "the stored definitions changed since you read them",
                                 .suggestion = "review the current version, then try again"});
}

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

Result<> DefinitionRoutes::point_to_owner(const Request& request, const catalog::Kind& kind,
                                          bool with_versions) const {
  const metadata::StatePtr state = parts_.metadata.state();
  const std::string_view name = request.path_parameters.get("name");
  std::set<std::string> owners;
  for (const metadata::RecordPtr& record : catalog::stored_definitions(*state, kind.name))
    if (record->name == name) owners.insert(record->audience);
  if (with_versions) owners.merge(catalog::owners_of_versions(state->records, kind.name, name));
  return point_to_team(auth::Access(request.caller.get()), fmt::format("{} '{}'", kind.name, name),
                       owners);
}

Result<std::string> DefinitionRoutes::audience_to_change(const Request& request,
                                                         const catalog::Kind& kind,
                                                         bool may_create) const {
  return audience_to_change(request, kind, request.path_parameters.get("name"), may_create);
}

Result<std::string> DefinitionRoutes::audience_to_change(const Request& request,
                                                         const catalog::Kind& kind,
                                                         std::string_view name,
                                                         bool may_create) const {
  const std::optional<std::string> named = TRY(named_audience(request));
  if (kind.is_global()) return std::string();
  TRY(catch_up());
  const auth::Access access(request.caller.get());
  const metadata::StatePtr state = parts_.metadata.state();
  const auto has_it = [&](const std::string& audience) {
    return catalog::find_definition(*state, kind.name, name, audience) != nullptr;
  };
  std::string audience = named ? *named : TRY(access.place_for(kind.write, has_it));
  if (!access.sees(audience)) return foreign_audience(access, audience);
  // So that the refusal says whose it is. A new one is the caller's own copy instead, and an
  // administrator must name the team.
  if (!named && !may_create && !has_it(audience))
    if (const auto other =
            catalog::find_visible(catalog::stored_definitions(*state, kind.name), name, access);
        other && !access.may_change(other->audience, kind.write))
      audience = other->audience;
  TRY(require_change_in(request, access, audience, kind.write));
  if (!may_create && !has_it(audience)) TRY(point_to_owner(request, kind, /*with_versions=*/false));
  if (!may_create || access.belongs_to(audience) || has_it(audience)) return audience;
  // A mistyped audience must not hide a new definition.
  if (auth::team_of(audience).empty()) return missing_definition(kind, name);
  TRY(catalog::check_team_exists(state->records, audience));
  return audience;
}

Result<std::string> DefinitionRoutes::audience_to_apply(const Request& request,
                                                        const catalog::Edit& edit) const {
  const auth::Access access(request.caller.get());
  if (const std::optional<std::string> named = TRY(named_audience(request))) {
    if (!access.sees(*named)) return foreign_audience(access, *named);
    TRY(catch_up());
    TRY(catalog::check_team_exists(parts_.metadata.state()->records, *named));
    return *named;
  }
  std::set<const catalog::Kind*> kinds(edit.pruned.begin(), edit.pruned.end());
  for (const catalog::Definition& definition : edit.puts) kinds.insert(definition.kind);
  std::vector<std::string> candidates = access.audiences;
  std::erase_if(candidates, [&](const std::string& audience) {
    return std::ranges::none_of(kinds, [&](const catalog::Kind* kind) {
      return !kind->is_global() && access.may_change(audience, kind->write);
    });
  });
  if (candidates.size() > 1 && !auth::team_of(candidates[0]).empty() &&
      !auth::team_of(candidates[1]).empty())
    return Error{ErrorCode::kInvalidArgument, "you can change the definitions of several teams",
                 fmt::format("name one, as in --team {}", auth::team_of(candidates[0]))};
  return candidates.empty() ? std::string() : candidates.front();
}

Result<Response> DefinitionRoutes::list(const Request& request) {
  const ListPage page = TRY(read_list_page(request));
  const auth::Access access(request.caller.get());
  const std::optional<std::string> named = TRY(named_audience(request));
  if (named && !access.sees(*named)) return foreign_audience(access, *named);
  const bool lists_all = TRY(flag_parameter(request, "all"));
  const auto is_listed = [&](const metadata::Record& record) {
    if (named) return record.audience == *named;
    return access.belongs_to(record.audience) ||
           (lists_all && (access.sees_all || catalog::is_shared(record)));
  };
  catalog::Kinds kinds = parts_.kinds;
  if (request.path_parameters.find("kind") != nullptr)
    kinds = {TRY(addressed_kind(request, false)), 1};
  if (parts_.catch_up) parts_.catch_up();  // Without a quorum, reads use this node's state.
  const metadata::StatePtr state = parts_.metadata.state();
  std::vector<std::string> items;
  for (const catalog::Kind& kind : kinds) {
    if (!caller_may(request, kind.read)) continue;
    for (const metadata::RecordPtr& record : catalog::stored_definitions(*state, kind.name))
      if ((kind.is_global() ? !named : is_listed(*record)) &&
          kind.is_open_to(rights_of_caller(request), record->body))
        items.push_back(definition_json(*record));
  }
  return list_response(page, "definitions", items, "", "");
}

Result<Response> DefinitionRoutes::get(const Request& request) {
  const catalog::Kind* kind = TRY(addressed_kind(request, false));
  const auth::Access access(request.caller.get());
  std::optional<std::string> named = TRY(named_audience(request));
  if (kind->is_global()) named = "";
  const std::string_view name = request.path_parameters.get("name");
  if (parts_.catch_up) parts_.catch_up();
  const metadata::StatePtr state = parts_.metadata.state();
  const metadata::RecordPtr record =
      named ? catalog::find_definition(*state, kind->name, name, *named)
            : catalog::find_visible(catalog::stored_definitions(*state, kind->name), name, access);
  if (named && !kind->is_global() && !access.sees(*named) &&
      !(record && catalog::is_shared(*record)))
    return foreign_audience(access, *named);
  if (!record) TRY(point_to_owner(request, *kind, /*with_versions=*/false));
  if (!record || !kind->is_open_to(rights_of_caller(request), record->body))
    return missing_definition(*kind, name);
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
                 fmt::format("the text defines {} '{}', but would be saved as {} '{}'",
                             definition.kind->name, definition.name, kind->name, name),
                 "use the same kind and name in the text, or create a new one with the other name"};
  catalog::Edit edit{.audience = TRY(audience_to_change(request, *kind, /*may_create=*/true))};
  edit.puts.push_back(std::move(definition));
  return commit(request, std::move(edit));
}

Result<Response> DefinitionRoutes::remove(const Request& request) {
  const catalog::Kind* kind = TRY(addressed_kind(request, true));
  catalog::Edit edit{.audience = TRY(audience_to_change(request, *kind, /*may_create=*/false))};
  edit.deletes.push_back({kind, std::string(request.path_parameters.get("name"))});
  return commit(request, std::move(edit));
}

Result<Response> DefinitionRoutes::hand_over(const Request& request,
                                             catalog::Edit::Handover handover) {
  const catalog::Kind* kind = TRY(addressed_kind(request, true));
  catalog::Edit edit{.audience = TRY(audience_to_change(request, *kind, /*may_create=*/false)),
                     .handover = handover};
  edit.puts.push_back({kind, std::string(request.path_parameters.get("name"))});
  return commit(request, std::move(edit));
}

Result<Response> DefinitionRoutes::adopt(const Request& request) {
  return hand_over(request, catalog::Edit::Handover::kAdopt);
}

Result<Response> DefinitionRoutes::share(const Request& request) {
  return hand_over(request, request.method == Method::kDelete ? catalog::Edit::Handover::kUnshare
                                                              : catalog::Edit::Handover::kShare);
}

Result<Response> DefinitionRoutes::apply(const Request& request, Exchange* exchange) {
  catalog::Edit edit{.from_apply = true};
  if (exchange != nullptr) edit.is_abandoned = [exchange] { return exchange->cancelled(); };
  for (const catalog::Kind& kind : parts_.kinds)
    if (caller_may(request, kind.write)) edit.pruned.push_back(&kind);
  if (edit.pruned.empty()) {
    TRY(require_of_caller(request, auth::Permission::kEdit));
    TRY(require_of_caller(request, auth::Permission::kCluster));
  }
  if (!TRY(flag_parameter(request, "prune"))) edit.pruned.clear();
  std::vector<catalog::SourceFile> files = TRY(read_definition_files(request.body_view()));
  for (catalog::SourceFile& file : files) file.dialect = request.query.get("dialect");
  catalog::CheckedFiles checked = check_unless_abandoned(parts_.kinds, files, exchange);
  if (!checked.errors.empty()) return checked.errors.front();
  edit.puts = std::move(checked.definitions);
  for (const catalog::Definition& definition : edit.puts)
    TRY(require_of_caller(request, definition.kind->write));
  edit.audience = TRY(audience_to_apply(request, edit));
  const auth::Access access(request.caller.get());
  for (const catalog::Definition& definition : edit.puts)
    if (!definition.kind->is_global())
      TRY(require_change_in(request, access, edit.audience, definition.kind->write));
  // An administrator who applies one team's files must not prune the server's own definitions.
  std::erase_if(edit.pruned, [&](const catalog::Kind* kind) {
    return kind->is_global() ? request.query.find("team") != nullptr
                             : !access.may_change(edit.audience, kind->write);
  });
  if (const std::string* seen = request.query.find("plan"))
    edit.precondition = [seen](const catalog::Plan& plan) { return plan.fingerprint() == *seen; };
  return commit(request, std::move(edit));
}

Result<Response> DefinitionRoutes::commit(const Request& request, catalog::Edit edit) {
  if (!edit.from_apply) edit.precondition = definition_conditions(request);
  edit.dry_run = TRY(flag_parameter(request, "dry_run"));
  const catalog::Plan plan = TRY(change(request, edit));
  if (plan.is_stale) return stale_plan_response();
  Response response = data_response(definition_plan_json(plan, edit.audience, edit.dry_run));
  if (!edit.from_apply) add_revision_tag(plan.changes.front().revision, response);
  return response;
}

void set_search_editor(const Request& request, catalog::Edit& edit) {
  edit.check_write = std::bind_front(tables::require_write_permission, request.caller.get());
  edit.check_scheduled_write = [&request] {
    return check_may_remove(request, auth::Permission::kTables, "scheduling a search that writes");
  };
}

Result<catalog::Plan> DefinitionRoutes::change(const Request& request, catalog::Edit edit) {
  const auth::Access editor(request.caller.get());
  edit.editor = &editor;
  edit.rights = rights_of_caller(request);
  if (!edit.dry_run) edit.log_end = parts_.log_end;
  edit.unflushed = parts_.unflushed;
  edit.flush = parts_.flush;
  set_search_editor(request, edit);
  Result<> allowed;
  if (!edit.dry_run && !request.is_trusted)
    edit.precondition = [&, of_client = edit.precondition](const catalog::Plan& planned) {
      allowed = check_removals(request, planned);
      return allowed && (!of_client || of_client(planned));
    };
  std::shared_ptr<const config::ServerConfig> config;
  {
    const base::MutexLock lock(mutex_);
    config = config_;
  }
  const auto refresh = [this] { return catch_up(); };
  Result<catalog::Plan> edited =
      catalog::edit(parts_.metadata, refresh, edit, *config, parts_.clock.wall_ns());
  if (!allowed) return allowed.error();
  if (!edited && edited.error().code == ErrorCode::kForbidden && request.caller != nullptr)
    return request.caller->refuse_always(edited.error());
  catalog::Plan plan = TRY(std::move(edited));
  if (plan.is_stale) return plan;
  if (!edit.dry_run) audit(request, edit, plan);
  // Even if nothing changed: this may be the retry of a change that some node has yet to apply.
  if (!edit.dry_run && settle_) std::ranges::move(settle_(plan), std::back_inserter(plan.warnings));
  // A view that returns from a drop has its history, whether or not events still match it.
  if (review_ && !edit.undrops) review_(request, plan);
  return plan;
}

void DefinitionRoutes::audit(const Request& request, const catalog::Edit& edit,
                             const catalog::Plan& plan) const {
  for (const catalog::Change& change : plan.changes) {
    if (change.action == catalog::Change::Action::kUnchanged) continue;
    const std::string action(audited_change_name(edit, change));
    const std::string target = fmt::format("{} '{}'", change.kind->name, change.name);
    if (request.caller == nullptr) {
      parts_.log(base::Severity::kInfo,
                 fmt::format("definitions: {} {} from {}", action, target, request.client));
      continue;
    }
    request.caller->audit_change(
        "definition",
        {.fields = {{"change", action},
                    {"target", target},
                    {"reason", std::string(change.reason)},
                    {"audience", std::string(change.kind->audience_for(edit.audience))},
                    {"before", change.before ? change.before->body : ""},
                    {"after", change.text},
                    {"request_id", request.id}}});
  }
}

void DefinitionRoutes::add_to(Router& router, RouteQueue& work) {
  const auto add = [&](Method method, const std::string& path,
                       Result<Response> (DefinitionRoutes::*handle)(const Request&),
                       std::vector<std::string_view> parameters) {
    const auto answer = [this, handle](Exchange& each) { return (this->*handle)(each.request()); };
    const bool is_edit = handle == &DefinitionRoutes::put || handle == &DefinitionRoutes::remove ||
                         handle == &DefinitionRoutes::undo;  // change() looks at what these do.
    router.add({.method = method,
                .pattern = "/api/v1/definitions" + path,
                .needs = auth::Permission::kQuery,  // The handlers add what each kind requires.
                .handler = work.answering(answer, request_failure),
                .body_bytes_max = method == Method::kPut ? kApplyBodyBytesMax : 0,
                .cancellable = method == Method::kGet,
                .parameters = std::move(parameters),
                .is_harmless = is_edit});
  };
  for (const char* path : {"", "/{kind}"})
    add(Method::kGet, path, &DefinitionRoutes::list, {"all", "team", "limit", "offset"});
  const auto apply_files = [this](Exchange& each) { return apply(each.request(), &each); };
  router.add({.method = Method::kPut,
              .pattern = "/api/v1/definitions",
              .needs = auth::Permission::kQuery,
              .handler = work.answering(apply_files, request_failure),
              .body_bytes_max = kApplyBodyBytesMax,
              .cancellable = true,
              .parameters = {{"dry_run", "prune", "plan", "team", "dialect"}},
              .is_harmless = true});
  const std::string one = "/{kind}/{name}";
  const std::vector<std::string_view> of_reads = {"audience", "team"};
  const std::vector<std::string_view> of_changes = {"audience", "team", "dry_run", "plan"};
  add(Method::kGet, one, &DefinitionRoutes::get, of_reads);
  add(Method::kPut, one, &DefinitionRoutes::put, of_changes);
  add(Method::kDelete, one, &DefinitionRoutes::remove, of_changes);
  add(Method::kPost, one + "/adopt", &DefinitionRoutes::adopt, of_changes);
  add(Method::kPost, one + "/share", &DefinitionRoutes::share, of_changes);
  add(Method::kDelete, one + "/share", &DefinitionRoutes::share, of_changes);
  add(Method::kGet, one + "/versions", &DefinitionRoutes::list_versions, of_reads);
  add(Method::kDelete, one + "/versions", &DefinitionRoutes::forget_versions, of_reads);
  add(Method::kPost, one + "/undo", &DefinitionRoutes::undo,
      {"audience", "team", "dry_run", "plan", "revision"});
}

}  // namespace lynxdb::server
