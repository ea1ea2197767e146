// What Elasticsearch's clients and shippers use: _bulk, single documents, searches, and the
// questions that they ask before they start.
#include <array>
#include <functional>
#include <utility>
#include <variant>

#include "data/event/json_writer.h"
#include "server/es/es_ingest.h"
#include "server/es/es_pipelines.h"
#include "server/es/es_response.h"
#include "server/es/es_search.h"
#include "server/es/probes.h"
#include "server/ingest/ingest_request.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "server/shippers/delivery.h"

namespace lynxdb::server {
namespace {

// Some shippers (Filebeat 8.1 to 8.10) refuse a server that is older than they are.
constexpr std::string_view kEsVersion = "8.19.0";
constexpr std::size_t kSetupBodyBytes = 8U << 20U;  // Unpacked. Filebeat's template is large.
constexpr std::array<std::string_view, 3> kBases = {"", "/api/v1/es", "/api/v1/ingest"};

std::string product_json(const Api& api) {
  event::JsonObject out;
  out.member("name", api.node_name).member("cluster_name", "lynxdb");
  out.member("cluster_uuid", api.cluster_id).name("version").begin_object();
  out.member("number", kEsVersion).member("build_flavor", "default").member("build_type", "tar");
  out.member("build_hash", "unknown").member("build_date", "2025-07-01T00:00:00.000000000Z");
  out.member("build_snapshot", false);
  out.member("lucene_version", "9.12.2").member("minimum_wire_compatibility_version", "7.17.0");
  out.member("minimum_index_compatibility_version", "7.0.0").end_object();
  out.member("tagline", "You Know, for Search").member("lynxdb_version", api.version);
  return out.finish();
}

// Clients that look for other nodes find this one, at the address that they know it by.
std::string nodes_json(const Api& api, const Request& request) {
  event::JsonObject out;
  out.name("_nodes").begin_object();
  out.member("total", 1).member("successful", 1).member("failed", 0).end_object();
  out.member("cluster_name", "lynxdb").name("nodes").begin_object();
  out.name(api.cluster_id).begin_object().member("name", api.node_name);
  out.member("version", kEsVersion).name("roles").begin_array();
  for (const char* role : {"data", "ingest", "master"}) out.string(role);
  out.end_array().name("http").begin_object();
  out.member("publish_address", request.headers.get("Host")).end_object();
  out.end_object().end_object();
  return out.finish();
}

// All members that typed clients insist on. Shards stand for nothing here.
std::string cluster_health_json(const Api& api) {
  const HealthState state = health_of(api).state;
  event::JsonObject out;
  out.member("cluster_name", "lynxdb");
  out.member("status", state == HealthState::kHealthy    ? "green"
                       : state == HealthState::kDegraded ? "yellow"
                                                         : "red");
  out.member("timed_out", false);
  for (const char* name :
       {"number_of_nodes", "number_of_data_nodes", "active_primary_shards", "active_shards"})
    out.member(name, 1);
  for (const char* name :
       {"relocating_shards", "initializing_shards", "unassigned_shards",
        "unassigned_primary_shards", "delayed_unassigned_shards", "number_of_pending_tasks",
        "number_of_in_flight_fetch", "task_max_waiting_in_queue_millis"})
    out.member(name, 0);
  out.name("active_shards_percent_as_number").raw("100.0");
  return out.finish();
}

void refuse_esql(HttpQueries& /*service*/, const ExchangePtr& exchange) {
  exchange->respond(es_error_response(
      exchange->request(),
      {.message = "ES|QL is not supported; use a Lucene query, or SPL2 at /api/v1/query"}));
}

Response probe_response(const Request& request, const Probe& probe) {
  if (!probe.pattern.starts_with("/_cat/"))
    return es_response(request, 200, std::string(probe.answer));
  return cat_response(request, cat_wants_json(request) ? "[]" : std::string(probe.answer));
}

class EsRoutes {
 public:
  EsRoutes(Router& router, Api& api)
      : router_(router), api_(api), body_bytes_max_(api.ingest.limits().body_bytes_max) {}

  void add_all() {
    for (const std::string_view base : kBases) {
      add_base(std::string(base));
      add_stores(std::string(base));
      add_searches(std::string(base));
      add_nodes(std::string(base));
      add_pipelines(std::string(base));
      for (const Probe& probe : es_probes()) add_probe(std::string(base), probe);
    }
    add_ingest(Method::kPost, "/api/v1/ingest/bulk");
  }

 private:
  // Vague: the path says nothing about being one of ours.
  void add(Method method, std::string pattern, Handler handler, std::size_t body_bytes_max = 0) {
    const bool only_asks = method == Method::kGet || method == Method::kHead;
    const bool lists_indexes = pattern.find("/_cat/") != std::string::npos;
    router_.add({.method = method,
                 .pattern = std::move(pattern),
                 .needs = only_asks ? auth::Permission::kAnyKey : auth::Permission::kIngest,
                 .handler = std::move(handler),
                 .body_bytes_max = body_bytes_max,
                 .vague = true,
                 .refusal = es_error_response,
                 .is_handshake = only_asks && !lists_indexes});
  }

  void add_base(const std::string& base) {
    add(Method::kGet, base.empty() ? "/" : base, [this_api = &api_](const ExchangePtr& exchange) {
      exchange->respond(es_response(exchange->request(), 200, product_json(*this_api)));
    });
    add(Method::kHead, base + "/{index}", [](const ExchangePtr& exchange) {
      exchange->respond(es_response(exchange->request(), 200, ""));
    });
    // Nothing has to be created: every index is there.
    add_setup(
        Method::kPut, base + "/{index}",
        [](const Api& api, const Request& request, std::string_view body) -> Result<Response> {
          TRY(check_es_settings(api, body));
          event::JsonObject out;
          out.member("acknowledged", true).member("shards_acknowledged", true);
          out.member("index", request.path_parameters.get("index"));
          return es_response(request, 200, out.finish());
        });
  }

  // For requests that define or name pipelines, and so may wait for the metadata.
  using Setup = std::function<Result<Response>(const Api&, const Request&, std::string_view body)>;
  void add_setup(Method method, std::string pattern, Setup setup) {
    const auto work = [&api = api_, setup = std::move(setup)](const ExchangePtr& exchange) {
      const Request& request = exchange->request();
      ingest::IngestCounters uncounted;
      const auto body = unpacked(*exchange, kSetupBodyBytes, uncounted);
      if (const auto* error = std::get_if<ApiError>(&body))
        return exchange->respond(es_error_response(request, *error));
      Result<Response> response = setup(api, request, std::get<ingest::Body>(body).view());
      exchange->respond(response ? *std::move(response)
                                 : es_error_response(request, api_error(response.error())));
    };
    add(
        method, std::move(pattern),
        [&queue = api_.search_work, work](const ExchangePtr& exchange) {
          queue.submit(exchange, [work, exchange] { work(exchange); });
        },
        kSmallBodyBytes);
  }

  void add_pipelines(const std::string& base) {
    const std::string path = base + "/_ingest/pipeline/{name}";
    add_setup(Method::kGet, path,
              [](const Api& api, const Request& request, std::string_view) -> Result<Response> {
                const bool exists =
                    TRY(is_es_pipeline_defined(api, request.path_parameters.get("name")));
                return es_response(request, exists ? 200 : 404, "{}");
              });
    add_setup(
        Method::kPut, path,
        [](const Api& api, const Request& request, std::string_view body) -> Result<Response> {
          TRY(define_es_pipeline(api, request, request.path_parameters.get("name"), body));
          if (request.delivery != nullptr) request.delivery->warn_of_ignored_pipeline();
          return es_response(request, 200, R"({"acknowledged":true})");
        });
  }

  // Some shippers (rsyslog) do not look at the status of an answer: what is refused with 503 while
  // the server stops would be lost to them. A connection that ends makes all of them send again.
  void add_ingest(Method method, std::string pattern) {
    const bool is_bulk = pattern.ends_with("bulk");
    router_.add(
        {.method = method,
         .pattern = std::move(pattern),
         .needs = auth::Permission::kIngest,
         .handler = std::bind_front(is_bulk ? ingest_bulk : ingest_document, std::ref(api_)),
         .body_bytes_max = body_bytes_max_,
         .hangs_up = true,
         .vague = !is_bulk,
         .body_setting = kBodySetting,
         .refused_body_bytes_max = is_bulk ? refused_body_bytes_max(body_bytes_max_) : 0,
         .refusal = es_error_response});
  }

  void add_stores(const std::string& base) {
    for (const Method method : {Method::kPost, Method::kPut})
      for (const char* path :
           {"/_bulk", "/{index}/_bulk", "/{index}/_doc/{id}", "/{index}/_create/{id}"})
        add_ingest(method, base + path);
    add_ingest(Method::kPost, base + "/{index}/_doc");
    add_ingest(Method::kPost, base + "/{index}/_create");
  }

  void add_search(Method method, std::string pattern,
                  void (*answer)(HttpQueries&, const ExchangePtr&)) {
    router_.add({.method = method,
                 .pattern = std::move(pattern),
                 .needs = auth::Permission::kQuery,
                 .handler = [&service = api_.query,
                             answer](const ExchangePtr& exchange) { answer(service, exchange); },
                 .body_bytes_max = kSmallBodyBytes,
                 .cancellable = true,
                 .vague = true,
                 .refusal = es_error_response,
                 .is_harmless = true});
  }

  void add_searches(const std::string& base) {
    for (const std::string& path : {base, base + "/{index}"}) {
      for (const Method method : {Method::kGet, Method::kPost}) {
        add_search(method, path + "/_search", es_search);
        add_search(method, path + "/_msearch", es_multi_search);
        add_search(method, path + "/_count", es_count);
        add_search(method, path + "/_field_caps", es_field_caps);
      }
      add_search(Method::kGet, path + "/_mapping", es_mapping);
    }
    add_search(Method::kPost, base + "/_query", refuse_esql);
    add_search(Method::kGet, base + "/_resolve/index/{index}", es_resolve_index);
    for (const char* path : {"/_cat/indices", "/_cat/indices/{index}"})
      add(Method::kGet, base + path, [&service = api_.query](const ExchangePtr& exchange) {
        es_cat_indices(service, exchange);
      });
  }

  void add_nodes(const std::string& base) {
    for (const char* path : {"/_cluster/health", "/_cluster/health/{index}"})
      add(Method::kGet, base + path, [this_api = &api_](const ExchangePtr& exchange) {
        exchange->respond(es_response(exchange->request(), 200, cluster_health_json(*this_api)));
      });
    for (const char* path : {"/_nodes", "/_nodes/{kind}", "/_nodes/{node}/{kind}"})
      add(Method::kGet, base + path, [this_api = &api_](const ExchangePtr& exchange) {
        const Request& request = exchange->request();
        exchange->respond(es_response(request, 200, nodes_json(*this_api, request)));
      });
  }

  void add_probe(const std::string& base, const Probe& probe) {
    if (probe.method == Method::kPut && probe.pattern.ends_with("template/{name}"))
      return add_setup(probe.method, base + std::string(probe.pattern),
                       [&probe](const Api& api, const Request& request,
                                std::string_view body) -> Result<Response> {
                         TRY(check_es_settings(api, body));
                         return probe_response(request, probe);
                       });
    add(
        probe.method, base + std::string(probe.pattern),
        [&probe](const ExchangePtr& exchange) {
          exchange->respond(probe_response(exchange->request(), probe));
        },
        kSmallBodyBytes);
  }

  Router& router_;
  Api& api_;
  const std::size_t body_bytes_max_;
};

}  // namespace

void add_es_routes(Router& router, Api& api) { EsRoutes(router, api).add_all(); }

}  // namespace lynxdb::server
