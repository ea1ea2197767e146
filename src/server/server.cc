#include "server/server.h"

#include <algorithm>
#include <utility>

#include "platform/base/thread_pool.h"
#include "server/alerts/alert_routes.h"
#include "server/auth/gate.h"
#include "server/auth/role_warnings.h"
#include "server/backup/backup_api.h"
#include "server/definitions/definition_routes.h"
#include "server/deletes/delete_api.h"
#include "server/http/front.h"
#include "server/live/event_streams.h"
#include "server/loki/rule_routes.h"
#include "server/loki/tail_route.h"
#include "server/metrics/memory_report.h"
#include "server/query/batch_route.h"
#include "server/query/cache_routes.h"
#include "server/receivers/receiver_routes.h"
#include "server/routes/index_routes.h"
#include "server/routes/openapi_route.h"
#include "server/routes/route_queue.h"
#include "server/routes/routes.h"
#include "server/shippers/delivery.h"
#include "server/sockets/socket_doors.h"
#include "server/ui/page.h"
#include "server/views/view_review.h"
#include "server/views/view_routes.h"
#include "services/host/services.h"

namespace lynxdb::server {
namespace {

// For handlers that block on the metadata or on other nodes: threads, and requests that may wait.
// Each kind has its own, so that none holds up another.
struct RouteWorkers {
  explicit RouteWorkers(base::LimitHits& hits)
      : alerts({"alert_requests", "alerts", 2, 64}, hits),
        inquiries({"inquiries", "queries and status", 4, 256}, hits),
        lookups({"lookup_requests", "lookup tables", 2, 32}, hits),
        searches({"definition_requests", "definitions, dashboards and saved searches", 2, 64},
                 hits) {}

  RouteQueue alerts;
  RouteQueue inquiries;
  RouteQueue lookups;
  RouteQueue searches;
  base::ThreadPool flushes{1, 16};
  base::ThreadPool indexes{1, 16};

  void stop() {
    for (RouteQueue* queue : {&alerts, &inquiries, &lookups, &searches}) queue->stop();
    flushes.stop();
    indexes.stop();
  }
};

Result<query::LogPosition> read_log_end(queries::EventReader& reader) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(3);
  return TRY(reader.view_with({.deadline = deadline}))->log_end();
}

class RunningServer final : public Server {
 public:
  RunningServer(const config::ServerConfig& config, services::Services& services,
                const ServerParts& parts, std::unique_ptr<Listener> listener)
      : services_(services),
        node_(services.parts),
        listener_(std::move(listener)),
        gate_(services.authority, node_.log, config.http),
        socket_doors_(services.ingester, gate_, *services.shippers, node_.log),
        query_(services.queries, services.activities),
        tails_(services.authority, config.tail.max_concurrent_sessions,
               config.tail.max_session_duration, "tails", services.limit_hits),
        job_streams_(services.authority, config.tail.max_concurrent_sessions,
                     config.tail.max_session_duration, "job_streams", services.limit_hits),
        definitions_(
            {catalog::builtin_kinds(), node_.metadata, node_.clock, node_.catch_up, node_.log,
             std::bind_front(read_log_end, std::ref(node_.reader)),
             [&store = parts.monitor] { return unflushed_entries(store.status()); }, node_.flush},
            config),
        alert_routes_({services.evaluator, services.rule_lists, query_, node_.reader,
                       services.receivers.dispatcher(), node_.metadata, node_.clock,
                       node_.catch_up}),
        workers_(services.limit_hits),
        memory_(services, listener_->bodies()),
        api_(make_api(parts)),
        backups_(api_, node_),
        deletes_(api_, services.deletes, node_.metadata, node_.log) {
    if (const std::string warning = api_.connection_limit->warning(); !warning.empty())
      node_.log(base::Severity::kWarning, warning);
    memory_.configure(config);
    add_routes(config, parts);
    gate_.configure(config, listener_->urls());
    Front& front = listener_->front();
    front.set_tracker(track_deliveries(services.shippers));
    front.set_files(config.no_ui ? Front::Files(disabled_page_response)
                                 : std::bind_front(page_response, page_files()));
    front.set_guard({std::bind_front(&Gate::admit, &gate_), Gate::audit,
                     std::bind_front(&Gate::defers, &gate_)});
    if (node_.problems != nullptr)
      problem_check_ = node_.problems->add_scoped(std::bind_front(&RunningServer::check, this));
  }
  ~RunningServer() override {
    stop(std::chrono::nanoseconds(0));
    services_.stop(std::chrono::nanoseconds(0));
    services_.ingester.stop();
  }

  Result<> open(const config::ServerConfig& config) {
    TRY(socket_doors_.open(config, listener_->connection_limit()));
    listener_->open();
    return {};
  }

  std::uint16_t port() const override { return listener_->port(); }
  const Router& router() const override { return listener_->front().router(); }
  std::vector<std::string> urls() const override { return listener_->urls(); }
  std::string certificate_fingerprint() const override {
    return listener_->certificate_fingerprint();
  }

  Result<> reload(const config::ServerConfig& config) override {
    TRY(listener_->reload(config));
    TRY(socket_doors_.reload(config));
    gate_.configure(config, listener_->urls());
    definitions_.reload(config);
    memory_.configure(config);
    return {};
  }

  void begin_shutdown() override {
    listener_->front().begin_shutdown();
    socket_doors_.begin_stop();
    tails_.stop();
    job_streams_.stop();
  }

  void stop(std::chrono::nanoseconds grace) override {
    begin_shutdown();
    const auto began = std::chrono::steady_clock::now();
    socket_doors_.stop(grace);
    grace -= std::min<std::chrono::nanoseconds>(grace, std::chrono::steady_clock::now() - began);
    listener_->stop(grace);
    tails_.join();
    job_streams_.join();
    backups_.stop();
    deletes_.stop();
    workers_.stop();
    gate_.stop();
  }

 private:
  Api make_api(const ServerParts& parts) {
    return {.front = listener_->front(),
            .gate = gate_,
            .ingest = services_.ingester,
            .query = query_,
            .queries = services_.queries,
            .activities = services_.activities,
            .tail_views = services_.tail_views,
            .lookups = services_.lookups,
            .pipelines = services_.pipelines,
            .usage = services_.usage,
            .rates = services_.rates,
            .receivers = services_.receivers,
            .alerts = services_.evaluator,
            .inquiries = workers_.inquiries,
            .tails = tails_,
            .job_streams = job_streams_,
            .searches = services_.searches,
            .scheduler = services_.scheduler,
            .search_work = workers_.searches,
            .barrier = services_.barrier,
            .store = parts.monitor,
            .clock = node_.clock,
            .log = node_.log,
            .cluster = parts.cluster,
            .version = parts.version,
            .cluster_id = parts.cluster_id,
            .node_name = node_.node_name,
            .certificate_days_left = [this] { return listener_->certificate_days_left(); },
            .write_door_metrics =
                [this](metrics::MetricsText& out) { socket_doors_.write_metrics(out); },
            .connection_limit = &listener_->connection_limit(),
            .flush = node_.flush,
            .retention = node_.retention,
            .limit_hits = &services_.limit_hits,
            .metadata = &node_.metadata,
            .catch_up = node_.catch_up,
            .sink = &node_.sink,
            .definitions = &definitions_,
            .memory = &memory_};
  }

  void add_routes(const config::ServerConfig& config, const ServerParts& parts) {
    Router& router = listener_->front().router();
    alert_routes_.add_to(router, workers_.alerts);
    add_receiver_routes(router, api_, workers_.alerts);
    add_flush_route(router, parts.flush_and_mirror, services_.barrier, workers_.flushes);
    add_share_store_route(router, parts.share_store, workers_.flushes);
    definitions_.add_to(router, workers_.searches);
    definitions_.after_changing([this](const catalog::Plan& plan) {
      const bool has_pipelines = std::ranges::any_of(
          plan.changes,
          [](const catalog::Change& change) { return change.kind->name == "pipeline"; });
      return has_pipelines ? services_.pipelines.await_nodes(services_.barrier)
                           : services_.barrier.await_nodes();
    });
    definitions_.review_with([this](const Request& request, catalog::Plan& plan) {
      std::ranges::move(role_warnings(services_.queries, request, plan),
                        std::back_inserter(plan.warnings));
      review_views(services_.views, node_.metadata.state()->records, request, plan);
    });
    add_view_routes(router, api_, services_.views);
    add_loki_rule_routes(
        router,
        {definitions_, services_.rule_lists, services_.queries, node_.metadata, node_.catch_up},
        workers_.alerts);
    for (const auto add :
         {add_pipeline_routes, add_usage_route,   add_ingest_routes,   add_es_routes,
          add_otlp_routes,     add_loki_routes,   add_hec_routes,      add_journal_route,
          add_datadog_routes,  add_query_routes,  add_tail_route,      add_job_routes,
          add_event_route,     add_explain_route, add_histogram_route, add_field_routes,
          add_source_routes,   add_status_routes, add_cluster_routes,  add_cluster_admin_routes,
          add_metrics_route,   add_auth_routes,   add_sign_in_routes,  add_search_routes})
      add(router, api_);
    add_language_route(router);
    add_batch_route(router, api_);
    add_lookup_routes(router, api_, workers_.lookups);
    add_cache_routes(router, api_);
    add_dashboard_routes(router, api_);
    add_mcp_route(router, api_, config.http.cors_origins);
    add_loki_tail_route(router, api_);
    add_openapi_route(router);
    add_shippers_route(router, api_, *services_.shippers, services_.messenger);
    add_index_routes(router, api_, workers_.indexes);
  }

  void check(std::vector<base::Problem>& out) const {
    services_.shippers->check(out);
    if (auto problem = listener_->connection_limit().problem()) out.push_back(*std::move(problem));
    if (listener_->certificate_days_left().value_or(0) < 0)
      out.push_back(
          {.cause = "https_certificate",
           .message = "the HTTPS certificate expired: renew the file that tls.cert_file names",
           .advice = "reload the server after renewing it"});
  }

  services::Services& services_;
  const services::ServiceParts& node_;
  // Stopped first and destroyed last, since tasks may still hold its requests.
  const std::unique_ptr<Listener> listener_;
  Gate gate_;
  SocketDoors socket_doors_;
  HttpQueries query_;
  EventStreams tails_;
  EventStreams job_streams_;
  DefinitionRoutes definitions_;
  AlertRoutes alert_routes_;
  RouteWorkers workers_;
  MemoryReport memory_;
  Api api_;
  BackupApi backups_;
  DeleteApi deletes_;
  base::Problems::Registration problem_check_;  // Last, so that it is removed first.
};

}  // namespace

Result<std::unique_ptr<Server>> Server::start(const config::ServerConfig& config,
                                              services::Services& services,
                                              const ServerParts& parts,
                                              std::unique_ptr<Listener> listener) {
  if (listener == nullptr)
    listener = TRY(Listener::start(config, std::make_shared<StartProgress>()));
  auto server = std::make_unique<RunningServer>(config, services, parts, std::move(listener));
  TRY(server->open(config));
  return std::unique_ptr<Server>(std::move(server));
}

}  // namespace lynxdb::server
