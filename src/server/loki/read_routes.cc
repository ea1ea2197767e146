#include "server/loki/read_routes.h"

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "server/loki/loki_query.h"
#include "server/routes/routes.h"

namespace lynxdb::server {
namespace {

// Clients choose features by Loki's version.
constexpr std::string_view kEmulatedLokiVersion = "3.4.6";
// Of a query, in the list of running queries.
constexpr std::size_t kShownLogqlBytes = 4096;

using LokiEndpoint = Result<std::string> (*)(const LokiQuery&);

constexpr std::pair<std::string_view, LokiEndpoint> kLokiEndpoints[] = {
    {"query_range", loki_query_range},
    {"query", loki_instant_query},
    {"format_query", loki_format_query},
    {"labels", loki_label_names},
    {"label", loki_label_names},
    {"label/{name}/values", loki_label_values},
    {"series", loki_series},
    {"index/stats", loki_index_stats},
    {"index/volume", loki_volume},
    {"index/volume_range", loki_volume_range},
    {"detected_labels", loki_detected_labels},
    {"detected_fields", loki_detected_fields},
    {"detected_field/{name}/values", loki_detected_values},
    {"patterns", loki_patterns},
};

Result<std::string> call_loki_endpoint(LokiEndpoint endpoint, queries::QueryContext& context,
                                       const Request& request, const LokiParameters& parameters) {
  query::LogqlScope scope = TRY(loki_scope(request, context.limits().logql));
  context.set_partial_results(false);  // Loki's clients have no way to show what is missing.
  return endpoint({context, request, parameters, std::move(scope)});
}

void submit_loki_query(HttpQueries& service, const ExchangePtr& exchange, LokiEndpoint endpoint) {
  const auto parameters = std::make_shared<const LokiParameters>(exchange->request());
  const auto work = [&service, exchange, endpoint, parameters](queries::QueryContext& context) {
    const Request& request = exchange->request();
    Result<std::string> json = call_loki_endpoint(endpoint, context, request, *parameters);
    if (json) return Response{.body = *std::move(json)};
    service.count_failure(json.error());
    return refusal_response(loki_refusal, request,
                            loki_error(json.error(), parameters->get("query")));
  };
  std::string shown = exchange->request().path;
  for (const std::string_view name : {"query", "match[]"})
    if (const std::string_view text = parameters->get(name); !text.empty())
      shown.append(" ").append(text.substr(0, kShownLogqlBytes));
  service.submit(exchange, service.limits().sync_timeout, work, shown, loki_refusal);
}

std::string loki_build_json(const Api& api) {
  event::JsonObject out;
  out.member("version", kEmulatedLokiVersion);
  out.member("revision", "lynxdb-" + api.version);
  for (const std::string_view name : {"branch", "buildUser", "buildDate", "goVersion"})
    out.member(name, "");
  return out.finish();
}

std::string drilldown_limits_json(const Api& api) {
  const spl2::LogqlOptions options = api.query.limits().logql;
  event::JsonObject out;
  out.member("version", kEmulatedLokiVersion);
  out.member("pattern_ingester_enabled", true).name("limits").begin_object();
  out.member("retention_period", "0s");  // No limit on time ranges: each index has its own.
  out.member("max_entries_limit_per_query", options.lines_max);
  out.member("max_query_series", options.series_max);
  out.member("volume_enabled", true).member("discover_log_levels", true);
  out.end_object();
  return out.finish();
}

void add_loki_read_route(Router& router, std::string_view path, const Handler& handler) {
  for (const Method method : {Method::kGet, Method::kPost}) {
    router.add({.method = method,
                .pattern = std::string(kLokiBase).append(path),
                .needs = auth::Permission::kQuery,
                .handler = handler,
                .body_bytes_max = kSmallBodyBytes,
                .cancellable = true,
                .refusal = loki_refusal,
                .is_harmless = true});
  }
}

}  // namespace

void add_loki_read_routes(Router& router, Api& api) {
  for (const auto& [path, endpoint] : kLokiEndpoints) {
    add_loki_read_route(router, path, [&api, answer = endpoint](const ExchangePtr& exchange) {
      submit_loki_query(api.query, exchange, answer);
    });
  }
  add_loki_read_route(router, "status/buildinfo", [&api](const ExchangePtr& exchange) {
    exchange->respond(Response{.body = loki_build_json(api)});
  });
  add_loki_read_route(router, "drilldown-limits", [&api](const ExchangePtr& exchange) {
    exchange->respond(Response{.body = drilldown_limits_json(api)});
  });
}

}  // namespace lynxdb::server
