// The API's routes, one file per family. Each adds its routes to the router; what they use outlives
// the server that serves them.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ingest/core/ingester.h"
#include "platform/base/limit_hits.h"
#include "platform/base/log.h"
#include "platform/base/thread_pool.h"
#include "server/http/front.h"
#include "server/metrics/store_status.h"
#include "server/query/http_queries.h"
#include "services/host/flush.h"

namespace lynxdb::alerting {
class Evaluator;
class Receivers;
}  // namespace lynxdb::alerting
namespace lynxdb::catalog {
class SearchShelf;
}  // namespace lynxdb::catalog
namespace lynxdb::indexes {
class RetentionManager;
}  // namespace lynxdb::indexes
namespace lynxdb::messages {
class ChangeBarrier;
class Messenger;
}  // namespace lynxdb::messages
namespace lynxdb::metadata {
class MetadataStore;
}  // namespace lynxdb::metadata
namespace lynxdb::metering {
class RateHistory;
class UsageService;
}  // namespace lynxdb::metering
namespace lynxdb::rollout {
class PipelineService;
}  // namespace lynxdb::rollout
namespace lynxdb::schedules {
class Scheduler;
}  // namespace lynxdb::schedules
namespace lynxdb::shippers {
class Registry;
}  // namespace lynxdb::shippers
namespace lynxdb::tables {
class LookupStore;
}  // namespace lynxdb::tables
namespace lynxdb::tails {
class SharedViews;
}  // namespace lynxdb::tails

namespace lynxdb::server {

class BackupApi;         // server/backup/backup_api.h
class ClusterAdmin;      // server/cluster/cluster_admin.h
class ConnectionLimit;   // server/connection_limit.h
class DefinitionRoutes;  // server/definitions/definition_routes.h
class EventStreams;      // server/live/event_streams.h
class Gate;              // server/auth/gate.h
class MemoryReport;      // server/metrics/memory_report.h
class RouteQueue;        // server/routes/route_queue.h
struct QueryRequest;     // server/query/query_request.h

// What routes have to work with.
struct Api {
  Front& front;
  Gate& gate;
  ingest::Ingester& ingest;
  HttpQueries& query;
  queries::QueryService& queries;
  queries::Activities& activities;
  tails::SharedViews& tail_views;
  tables::LookupStore& lookups;
  rollout::PipelineService& pipelines;
  metering::UsageService& usage;
  metering::RateHistory& rates;
  alerting::Receivers& receivers;
  alerting::Evaluator& alerts;
  RouteQueue& inquiries;  // Waits for what other nodes say of their activities.
  EventStreams& tails;
  EventStreams& job_streams;
  catalog::SearchShelf& searches;
  schedules::Scheduler& scheduler;
  RouteQueue& search_work;  // Waits for the metadata.
  const messages::ChangeBarrier& barrier;
  StoreMonitor& store;
  const base::Clock& clock;
  base::Log log;
  ClusterAdmin* cluster = nullptr;  // Null: no node of a cluster.
  std::string version;              // "0.1.0"
  std::string cluster_id;           // A name for this installation: ES clients want to see one.
  std::string node_name;
  // Of the certificate that HTTPS shows; negative: it ran out. Nothing without HTTPS.
  std::function<std::optional<double>()> certificate_days_left;
  const BackupApi* backups = nullptr;
  std::function<void(metrics::MetricsText&)> write_door_metrics{};  // Of the ports beside HTTP.
  const ConnectionLimit* connection_limit = nullptr;
  services::FlushAll flush{};
  indexes::RetentionManager* retention = nullptr;
  base::LimitHits* limit_hits = nullptr;
  metadata::MetadataStore* metadata = nullptr;
  std::function<bool()> catch_up{};  // Empty on a single server.
  const ingest::EventSink* sink = nullptr;
  DefinitionRoutes* definitions = nullptr;
  const MemoryReport* memory = nullptr;
  std::chrono::steady_clock::time_point started = std::chrono::steady_clock::now();
};

// What limits the bodies of ingest routes.
inline constexpr std::string_view kBodySetting = "ingest.max_body_size";
// Bodies of routes that are no ingest routes.
inline constexpr std::size_t kSmallBodyBytes = 1U << 20U;

void add_ingest_routes(Router& router, Api& api);
void add_es_routes(Router& router, Api& api);
void add_otlp_routes(Router& router, Api& api);
void add_loki_routes(Router& router, Api& api);
void add_hec_routes(Router& router, Api& api);
void add_journal_route(Router& router, Api& api);
void add_datadog_routes(Router& router, Api& api);
void add_query_routes(Router& router, Api& api);
void add_tail_route(Router& router, Api& api);
void add_job_routes(Router& router, Api& api);
void add_event_route(Router& router, Api& api);
void add_explain_route(Router& router, Api& api);
void add_histogram_route(Router& router, Api& api);
void add_field_routes(Router& router, Api& api);
void add_source_routes(Router& router, Api& api);
void add_status_routes(Router& router, Api& api);
void add_cluster_routes(Router& router, Api& api);
void add_cluster_admin_routes(Router& router, Api& api);
void add_metrics_route(Router& router, Api& api);
void add_auth_routes(Router& router, Api& api);
void add_sign_in_routes(Router& router, Api& api);
void add_search_routes(Router& router, Api& api);
void add_language_route(Router& router);
void add_dashboard_routes(Router& router, Api& api);
void add_pipeline_routes(Router& router, Api& api);
void add_usage_route(Router& router, Api& api);
// `work` parses uploads and waits for the metadata.
void add_lookup_routes(Router& router, Api& api, RouteQueue& work);
// Browsers can call it only from `cors_origins`.
void add_mcp_route(Router& router, Api& api, const std::vector<std::string>& cors_origins);
void add_shippers_route(Router& router, Api& api, const shippers::Registry& registry,
                        const messages::Messenger& messenger);
// Requests wait for their flush on `work`.
void add_flush_route(Router& router, const services::FlushAll& flush,
                     const messages::ChangeBarrier& barrier, base::ThreadPool& work);
// `accept` runs on `work`, and returns whether there was anything to accept. It may be empty.
void add_share_store_route(Router& router, const std::function<Result<bool>()>& accept,
                           base::ThreadPool& work);

// As POST /query does.
void answer_query(Api& api, const ExchangePtr& exchange, const QueryRequest& request);

// The answer to a request that is wrong in itself: kParse is about its JSON.
Response request_failure(const Error& error);

// Adds routes below /api/v1/auth. Those that need a key answer 404 while the server uses none.
struct AuthRouteAdder {
  Router& router;
  Api& api;
  std::size_t body_bytes_max;
  void operator()(Method method, const std::string& path, auth::Permission needs,
                  void (*handle)(Api&, const ExchangePtr&),
                  std::vector<std::string_view> parameters = {}) const;
};
// Runs a change of keys where it may block, and answers once every node knows of it.
using KeyChange = Result<Response> (*)(Api&, const Request&);
void run_key_change(Api& api, const ExchangePtr& exchange, KeyChange change);
template <KeyChange Change>
void change_keys(Api& api, const ExchangePtr& exchange) {
  run_key_change(api, exchange, Change);
}

// What is stored, without the events of the audit log.
StoreStatus store_status(const Api& api);
// The part of it that the request's caller may see. For routes that bound keys can use.
StoreStatus store_status(const Api& api, const Request& request);

// How the server is: shutting down, or as its store is.
Health health_of(const Api& api);

// {"data": DATA, "meta": META}; without meta when that is empty.
Response data_response(std::string_view data, std::string_view meta = {});

}  // namespace lynxdb::server
