// /api/v1/dashboards: the catalog's dashboards in parsed form, and the built-in ones.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "data/event/json_writer.h"
#include "data/event/time/civil.h"
#include "server/auth/named_audience.h"
#include "server/definitions/definition_routes.h"
#include "server/query/internal_query.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "services/auth/audience.h"
#include "services/auth/caller.h"
#include "services/catalog/kinds/dashboard.h"
#include "services/catalog/sharing.h"
#include "services/dashboards/builtins.h"
#include "services/dashboards/filters.h"

namespace lynxdb::server {
namespace {

using catalog::kDashboardKind;

struct DashboardText {
  std::string text;
  std::uint64_t revision = 0;
  bool from_apply = false;
  bool is_builtin = false;
  std::vector<std::string> warnings{};
  std::string audience{};
  auth::Ownership owner{};
};

DashboardText stored_dashboard(const metadata::Record& record) {
  return {.text = record.body,
          .revision = record.revision,
          .from_apply = record.from_apply,
          .audience = record.audience,
          .owner = auth::decode_ownership(record.ownership)};
}

using NamedDashboards = std::map<std::string, metadata::RecordPtr, std::less<>>;

// Where several have one name, the first keeps it and a team's becomes NAME@TEAM. Another team's
// cannot take the name of a built-in dashboard.
NamedDashboards visible_dashboards(const metadata::Records& records, const auth::Access& access) {
  std::multimap<std::size_t, metadata::RecordPtr> by_rank;
  for (const metadata::RecordPtr& record : records.list(kDashboardKind.name))
    if (const auto rank = access.rank(record->audience, catalog::is_shared(*record)))
      by_rank.emplace(*rank, record);
  NamedDashboards named;
  for (const auto& [rank, record] : by_rank) {
    const std::string_view team = auth::team_of(record->audience);
    const bool must_yield = !team.empty() && !access.belongs_to(record->audience) &&
                            dashboards::find_builtin(record->name) != nullptr;
    if ((must_yield || !named.emplace(record->name, record).second) && !team.empty())
      named.emplace(fmt::format("{}@{}", record->name, team), record);
  }
  return named;
}

void write_dashboard_origin(event::JsonWriter& out, const DashboardText& source) {
  out.member("revision", source.revision).member("from_apply", source.from_apply);
  out.member("builtin", source.is_builtin);
  write_owner(out, source.audience, source.owner);
  if (source.owner.is_shared) out.member("shared", true);
}

// One that a later version wrote may be unreadable, but can still be found and deleted.
void write_dashboard_item(event::JsonWriter& out, std::string_view name,
                          const DashboardText& source) {
  const auto dashboard = catalog::read_dashboard(source.text);
  out.begin_object().member("name", name);
  out.member("title", dashboard ? std::string_view(dashboard->title) : name);
  out.member("description", dashboard ? dashboard->description : "");
  out.member("panels", dashboard ? dashboard->panels.size() : 0);
  write_dashboard_origin(out, source);
  out.end_object();
}

Result<Response> dashboard_response(const Request& request, const DashboardText& source) {
  Response response;
  if (request.method != Method::kPut &&
      request.headers.get("Accept").starts_with("application/yaml")) {
    response.content_type = "application/yaml";
    response.body = source.text;
  } else {
    const dashboards::Dashboard dashboard = TRY(catalog::read_dashboard(source.text));
    event::JsonObject out;
    write_dashboard_origin(out.member("name", dashboard.name), source);
    out.member("text", source.text).name("spec").raw(to_json(dashboard));
    out.name("filter_queries").begin_object();
    for (const std::string& field : dashboard.filters)
      out.member(field, filter_values_query(dashboard, field));
    out.end_object().name("warnings").strings(source.warnings);
    response = data_response(out.finish());
  }
  response.headers.add("Vary", "Accept");
  if (source.revision != 0) response.headers.add("ETag", fmt::format("\"{}\"", source.revision));
  return response;
}

// Editors get the line as a number, too.
Response dashboard_failure(const Error& error) {
  ApiError api = api_error(error);
  if (error.line != 0) api.more = fmt::format("\"line\":{}", error.line);
  return error_response(api);
}

// Looks at the day before the newest event, which bounds the cost of a field that nothing has.
dashboards::Builtin::HasRows probe_recent_events(queries::QueryContext& context) {
  const auto first_row = [&context](const std::string& query, const queries::TimeBounds& bounds) {
    const auto running = context.start_text(query, bounds);
    if (!running) return std::optional<event::EventBatch>();
    auto batch = (*running)->next();
    return batch && *batch ? std::optional(event::compact(**batch)) : std::nullopt;
  };
  context.set_partial_results(true);
  const auto newest = first_row("FROM * | head 1 | table _time", {std::nullopt, context.now_ns()});
  const std::int64_t end_ns =
      newest ? (*newest->find(event::kTime))->view(0).as_int() : context.now_ns();
  return [first_row, end_ns](const std::string& query) {
    return first_row(query, {std::max(end_ns, INT64_MIN / 2) - event::kNsPerDay, std::nullopt})
        .has_value();
  };
}

// Thread-safe. The handlers block while they wait for the metadata.
class DashboardRoutes {
 public:
  // Nullopt: the handler has passed the exchange on.
  using Answer = Result<std::optional<Response>>;

  explicit DashboardRoutes(Api& api) : api_(api) {}

  Answer list(const ExchangePtr& exchange) const {
    const Request& request = exchange->request();
    const std::string_view builtin = request.query.get("builtin");
    if (!builtin.empty() && builtin != "true" && builtin != "false" && builtin != "all")
      return Error{ErrorCode::kInvalidArgument, "builtin must be true, false or all"};
    if (api_.catch_up) api_.catch_up();  // Without a quorum, reads use this node's state.
    const auth::Access access(request.caller.get());
    const NamedDashboards stored = visible_dashboards(api_.metadata->state()->records, access);
    if (builtin == "false" || builtin == "all")
      return std::optional(
          list_response(stored, [&](const std::string& /*query*/) { return builtin == "all"; }));
    api_.query.answer(exchange,
                      [stored, sees_all = access.sees_all](queries::QueryContext& context) {
                        const auto has_rows = probe_recent_events(context);
                        // Asking for _usage would put a refusal in the audit log of a restricted
                        // key.
                        return list_response(stored, [&](const std::string& query) {
                          return (sees_all || !query.starts_with("FROM _usage")) && has_rows(query);
                        });
                      });
    return std::optional<Response>();
  }

  Answer get(const ExchangePtr& exchange) const {
    const Request& request = exchange->request();
    if (const metadata::RecordPtr record = TRY(find_to_read(request)))
      return std::optional(TRY(dashboard_response(request, stored_dashboard(*record))));
    const std::string_view name = request.path_parameters.get("name");
    const dashboards::Builtin* const builtin = dashboards::find_builtin(name);
    if (builtin == nullptr) {
      const metadata::Records records = api_.metadata->state()->records;
      std::set<std::string> owners;
      for (const metadata::RecordPtr& other : records.list(kDashboardKind.name))
        if (other->name == name) owners.insert(other->audience);
      TRY(point_to_team(auth::Access(request.caller.get()), fmt::format("dashboard '{}'", name),
                        owners));
      return Error{ErrorCode::kNotFound, fmt::format("no dashboard is named '{}'", name),
                   "`lynxdb dashboards` lists them"};
    }
    const auto answer = [exchange, builtin](queries::QueryContext& context) {
      const auto text = builtin->variants.size() > 1
                            ? builtin->fitting_text(probe_recent_events(context))
                            : std::nullopt;
      Result<Response> response =
          dashboard_response(exchange->request(),
                             {.text = text.value_or(builtin->default_text()), .is_builtin = true});
      return response ? *std::move(response) : dashboard_failure(response.error());
    };
    api_.query.answer(exchange, answer);
    return std::optional<Response>();
  }

  Answer put(const ExchangePtr& exchange) const {
    const Request& request = exchange->request();
    if (request.caller != nullptr) TRY(request.caller->require(kDashboardKind.write));
    const catalog::Definition definition =
        TRY(catalog::read_definition({&kDashboardKind, 1}, {request.body_view()}));
    const std::string audience =
        TRY(api_.definitions->audience_to_change(request, kDashboardKind, /*may_create=*/true));
    const metadata::RecordPtr before = find(request, audience);
    DashboardText saved{.text = definition.text, .warnings = definition.warnings};
    if (request.headers.get("Content-Type").starts_with("application/json")) {
      saved.text = to_yaml(TRY(catalog::read_dashboard(definition.text)));
      if (before && loses_comments(before->body))
        saved.warnings.emplace_back(
            "only the comments above the dashboard and its panels are kept; edit the YAML to keep "
            "the others");
    }
    if (TRY(is_protected(request, before))) return std::optional(managed_by_apply());
    Response stored = TRY(api_.definitions->put(as_definition(request, saved.text)));
    if (stored.status != 200) return std::optional(std::move(stored));
    if (const std::string_view tag = stored.headers.get("ETag"); !tag.empty())
      std::from_chars(tag.data() + 1, tag.data() + tag.size(), saved.revision);
    saved.audience = audience;
    if (const metadata::RecordPtr after = find(request, audience))
      saved.owner = auth::decode_ownership(after->ownership);
    saved.from_apply = before && before->from_apply && before->revision == saved.revision;
    return std::optional(TRY(dashboard_response(request, saved)));
  }

  Answer remove(const ExchangePtr& exchange) const {
    const Request& request = exchange->request();
    if (request.caller != nullptr) TRY(request.caller->require(kDashboardKind.write));
    const std::string audience =
        TRY(api_.definitions->audience_to_change(request, kDashboardKind, /*may_create=*/false));
    if (TRY(is_protected(request, find(request, audience))))
      return std::optional(managed_by_apply());
    return std::optional(TRY(api_.definitions->remove(as_definition(request, ""))));
  }

 private:
  static Response list_response(const NamedDashboards& stored,
                                const dashboards::Builtin::HasRows& has_rows) {
    event::JsonObject out;
    out.name("dashboards").begin_array();
    for (const auto& [name, record] : stored)
      write_dashboard_item(out, name, stored_dashboard(*record));
    for (const dashboards::Builtin& builtin : dashboards::builtins()) {
      if (stored.contains(builtin.name)) continue;
      if (const std::optional<std::string> text = builtin.fitting_text(has_rows))
        write_dashboard_item(out, builtin.name, {.text = *text, .is_builtin = true});
    }
    out.end_array();
    return data_response(out.finish());
  }

  metadata::RecordPtr find(const Request& request, const std::string& audience) const {
    return api_.metadata->state()->records.find(kDashboardKind.name,
                                                request.path_parameters.get("name"), audience);
  }

  Result<metadata::RecordPtr> find_to_read(const Request& request) const {
    if (api_.catch_up) api_.catch_up();
    const auth::Access access(request.caller.get());
    if (const std::optional<std::string> named = TRY(named_audience(request))) {
      metadata::RecordPtr record = find(request, *named);
      if (access.sees(*named) || (record && catalog::is_shared(*record))) return record;
      return foreign_audience(access, *named);
    }
    const NamedDashboards all = visible_dashboards(api_.metadata->state()->records, access);
    const auto found = all.find(request.path_parameters.get("name"));
    return found == all.end() ? nullptr : found->second;
  }

  static Request as_definition(Request request, const std::string& text) {
    request.path_parameters.add("kind", std::string(kDashboardKind.name));
    request.body = std::make_shared<std::string>(text + std::string(kBodyPaddingBytes, '\0'));
    request.body_bytes = text.size();
    return request;
  }

  static bool loses_comments(const std::string& text) {
    const auto dashboard = catalog::read_dashboard(text);
    return dashboard &&
           std::ranges::count(to_yaml(*dashboard), '#') < std::ranges::count(text, '#');
  }

  static Result<bool> is_protected(const Request& request, const metadata::RecordPtr& record) {
    const bool is_forced = TRY(flag_parameter(request, "force"));
    return !TRY(flag_parameter(request, "dry_run")) && !is_forced && record && record->from_apply;
  }

  static Response managed_by_apply() {
    return error_response(ApiError{
        .status = 409,
        .code = "MANAGED_BY_APPLY",
        .message = "this dashboard comes from a file, and the next `lynxdb apply` would restore it",
        .suggestion = "change the file, save a copy under another name, or add ?force=true"});
  }

  Api& api_;
};

}  // namespace

void add_dashboard_routes(Router& router, Api& api) {
  const auto routes = std::make_shared<const DashboardRoutes>(api);
  const auto add = [&](Method method, const std::string& path,
                       DashboardRoutes::Answer (DashboardRoutes::*handle)(const ExchangePtr&) const,
                       std::vector<std::string_view> parameters) {
    const auto handler = [routes, handle, &work = api.search_work](const ExchangePtr& exchange) {
      work.submit(exchange, [routes, handle, exchange] {
        DashboardRoutes::Answer answer = ((*routes).*handle)(exchange);
        if (!answer) return exchange->respond(dashboard_failure(answer.error()));
        if (std::optional<Response>& response = *answer) exchange->respond(*std::move(response));
      });
    };
    router.add({.method = method,
                .pattern = "/api/v1/dashboards" + path,
                .needs = auth::Permission::kQuery,
                .handler = handler,
                .body_bytes_max = method == Method::kPut ? kSmallBodyBytes : 0,
                .cancellable = method == Method::kGet,
                .parameters = std::move(parameters),
                .is_harmless = true});
  };
  add(Method::kGet, "", &DashboardRoutes::list, {"builtin"});
  add(Method::kGet, "/{name}", &DashboardRoutes::get, {"team"});
  add(Method::kPut, "/{name}", &DashboardRoutes::put, {"dry_run", "force", "team"});
  add(Method::kDelete, "/{name}", &DashboardRoutes::remove, {"dry_run", "force", "team"});
}

}  // namespace lynxdb::server
