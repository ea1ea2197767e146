#include "server/loki/rule_routes.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <ranges>
#include "data/event/json_writer.h"
#include "server/auth/named_audience.h"
#include "server/loki/parameters.h"
#include "server/loki/rule_states.h"
#include "server/routes/route_queue.h"
#include "services/catalog/kinds/alerts.h"
#include "services/catalog/kinds/loki_groups.h"

namespace lynxdb::server {
namespace {

// Grafana tells an empty ruler from a missing one by these words.
Error no_rule_groups() { return {ErrorCode::kNotFound, "no rule groups found"}; }
Error no_such_rule_group() { return {ErrorCode::kNotFound, "group does not exist"}; }

Response ruler_yaml_response(const catalog::Node& tree) {
  return Response{.content_type = "application/yaml", .body = catalog::ruler_yaml(tree)};
}

Response accepted_rule_change(const catalog::Plan& plan) {
  event::JsonObject out;
  out.member("status", "success").name("data").null();
  out.name("warnings").begin_array();
  for (const auto* sentences : {&plan.warnings, &plan.notes})
    for (const std::string& sentence : *sentences) out.string(sentence);
  out.end_array();
  return {.status = 202, .body = out.finish()};
}

std::optional<RulerGroup> read_stored_ruler_group(const metadata::RecordPtr& record) {
  const Result<catalog::Node> document = catalog::parse_document(record->body);
  if (!document) return std::nullopt;
  std::optional<catalog::LokiPlace> place = catalog::loki_place_of(*document);
  if (!place) return std::nullopt;
  return RulerGroup{record, *std::move(place), catalog::ruler_group(*group_of(*document))};
}

// Thread-safe.
class Ruler {
 public:
  explicit Ruler(RulerParts parts) : parts_(std::move(parts)) {}

  Result<Response> list(const Request& request) const {
    catalog::Node spaces{.type = catalog::Node::Type::kMap};
    for (RulerGroup& group : TRY(addressed_groups(request))) {
      if (spaces.children.empty() || spaces.children.back().key != group.place.space)
        spaces.children.push_back({.type = catalog::Node::Type::kList, .key = group.place.space});
      spaces.children.back().children.push_back(std::move(group.tree));
    }
    if (spaces.children.empty()) return no_rule_groups();
    return ruler_yaml_response(spaces);
  }

  Result<Response> get(const Request& request) const {
    const std::vector<RulerGroup> groups = TRY(addressed_groups(request));
    if (groups.empty()) return no_such_rule_group();
    return ruler_yaml_response(groups.front().tree);
  }

  Result<Response> store(const Request& request) const {
    catalog::LokiPlace place{TRY(tenant_of(request)),
                             std::string(request.path_parameters.get("namespace"))};
    catalog::Definition definition = TRY(catalog::read_ruler_group(request.body_view(), place));
    const std::string name = definition.name;
    catalog::Edit edit{.audience = TRY(parts_.definitions.audience_to_change(
                           request, *definition.kind, name, /*may_create=*/true))};
    edit.puts.push_back(std::move(definition));
    edit.precondition = [&place](const catalog::Plan& plan) {
      const metadata::RecordPtr& before = plan.changes.front().before;
      const std::optional<RulerGroup> stored =
          before ? read_stored_ruler_group(before) : std::nullopt;
      return !before || (stored && stored->place == place);
    };
    const catalog::Plan plan = TRY(parts_.definitions.change(request, std::move(edit)));
    if (!plan.is_stale) return accepted_rule_change(plan);
    return Error{ErrorCode::kConflict, fmt::format("other rules are already stored as '{}'", name),
                 "choose another name or namespace"};
  }

  // A namespace whose groups belong to several of the caller's teams needs a change for each.
  Result<Response> remove(const Request& request) const {
    const catalog::Kind* const kind =
        TRY(find_kind(catalog::builtin_kinds(), catalog::kAlertsKind.name));
    const auth::Access access(request.caller.get());
    std::map<std::string, catalog::Edit> edits;
    for (const RulerGroup& group : TRY(addressed_groups(request))) {
      const std::string& audience = group.record->audience;
      TRY(require_change_in(request, access, audience, kind->write));
      edits[audience].audience = audience;
      edits[audience].deletes.push_back({kind, group.record->name});
    }
    if (edits.empty())
      return request.path_parameters.find("group") == nullptr ? no_rule_groups()
                                                              : no_such_rule_group();
    for (auto& [audience, edit] : edits) TRY(parts_.definitions.change(request, std::move(edit)));
    return accepted_rule_change({});
  }

  Result<Response> rule_states(const Request& request) const {
    const std::vector<RulerGroup> groups = TRY(addressed_groups(request));
    return Response{
        .body = TRY(prometheus_rules_json(groups, states(request), LokiParameters(request)))};
  }

  Result<Response> active_alerts(const Request& request) const {
    const std::vector<RulerGroup> groups = TRY(addressed_groups(request));
    return Response{.body = prometheus_alerts_json(groups, states(request))};
  }

 private:
  Result<std::optional<std::string>> tenant_of(const Request& request) const {
    const query::LogqlScope scope = TRY(loki_scope(request, parts_.queries.limits().logql));
    if (!scope.tenants) return std::optional<std::string>();
    const std::string& first = scope.tenants->front();
    if (std::ranges::any_of(*scope.tenants,
                            [&](const std::string& one) { return !one.empty() && one != first; }))
      return Error{ErrorCode::kInvalidArgument, "rules belong to one tenant",
                   "send a single one in X-Scope-OrgID"};
    return std::optional(first);
  }

  // Those that the path names, by namespace and name. Where several of the caller's teams have the
  // same one, only the first counts, as it does for other definitions.
  Result<std::vector<RulerGroup>> addressed_groups(const Request& request) const {
    const std::optional<std::string> tenant = TRY(tenant_of(request));
    const std::string* const space = request.path_parameters.find("namespace");
    const std::string* const name = request.path_parameters.find("group");
    const std::vector<std::string> audiences = TRY(audiences_of(request));
    if (parts_.catch_up) parts_.catch_up();  // Without a quorum, reads use this node's state.
    const metadata::Records records = parts_.metadata.state()->records;
    std::map<std::pair<std::string, std::string>, RulerGroup> found;
    for (const std::string& audience : audiences) {
      for (const metadata::RecordPtr& record : records.list(catalog::kAlertsKind.name)) {
        if (record->audience != audience) continue;
        std::optional<RulerGroup> group = read_stored_ruler_group(record);
        if (!group || group->place.tenant != tenant) continue;
        const auto key = std::pair(group->place.space, group->place.group);
        if ((space == nullptr || key.first == *space) && (name == nullptr || key.second == *name))
          found.try_emplace(key, *std::move(group));
      }
    }
    return found | std::views::values | std::views::as_rvalue | std::ranges::to<std::vector>();
  }

  static Result<std::vector<std::string>> audiences_of(const Request& request) {
    const auth::Access access(request.caller.get());
    const std::optional<std::string> named = TRY(named_audience(request));
    if (!named) return access.audiences;
    if (!access.sees(*named)) return foreign_audience(access, *named);
    return std::vector{*named};
  }

  std::string states(const Request& request) const {
    return parts_.rule_lists.list(auth::Access(request.caller.get()).encode()).rules;
  }

  const RulerParts parts_;
};

Response ruler_failure(const Request& request, const Error& error) {
  ApiError api = loki_error(error);
  if (error.code == ErrorCode::kConflict) api.status = 409;
  return refusal_response(loki_refusal, request, api);
}

}  // namespace

void add_loki_rule_routes(Router& router, RulerParts parts, RouteQueue& work) {
  const auto ruler = std::make_shared<const Ruler>(std::move(parts));
  const auto add = [&](Method method, const std::string& pattern,
                       Result<Response> (Ruler::*handle)(const Request&) const) {
    const auto handler = [ruler, &work, handle](const ExchangePtr& exchange) {
      work.submit(exchange, [ruler, handle, exchange] {
        const Request& request = exchange->request();
        Result<Response> response = ((*ruler).*handle)(request);
        exchange->respond(response ? *std::move(response)
                                   : ruler_failure(request, response.error()));
      });
    };
    const bool reads = method == Method::kGet;
    router.add({.method = method,
                .pattern = pattern,
                .needs = reads ? auth::Permission::kQuery : auth::Permission::kAlerts,
                .handler = handler,
                .body_bytes_max = method == Method::kPost ? catalog::kDocumentBytesMax : 0,
                .cancellable = reads,
                .refusal = loki_refusal,
                .is_harmless = method == Method::kPost});
  };
  for (const std::string base : {"/loki/api/v1/rules", "/api/prom/rules"}) {
    add(Method::kGet, base, &Ruler::list);
    add(Method::kGet, base + "/{namespace}", &Ruler::list);
    add(Method::kPost, base + "/{namespace}", &Ruler::store);
    add(Method::kDelete, base + "/{namespace}", &Ruler::remove);
    add(Method::kGet, base + "/{namespace}/{group}", &Ruler::get);
    add(Method::kDelete, base + "/{namespace}/{group}", &Ruler::remove);
  }
  add(Method::kGet, "/prometheus/api/v1/rules", &Ruler::rule_states);
  add(Method::kGet, "/prometheus/api/v1/alerts", &Ruler::active_alerts);
}

}  // namespace lynxdb::server
