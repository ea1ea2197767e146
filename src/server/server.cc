#include "server/server.h"

#include <algorithm>
#include <utility>

#include "platform/base/machine_limits.h"
#include "server/alerts/alert_routes.h"
#include "server/auth/gate.h"
#include "server/backup/backup_api.h"
#include "server/cluster/flush_route.h"
#include "server/cluster/share_store_route.h"
#include "server/dashboards/dashboard_routes.h"
#include "server/definitions/definition_routes.h"
#include "server/definitions/query_definitions.h"
#include "server/deletes/delete_api.h"
#include "server/http/front.h"
#include "server/ingest/data_control.h"
#include "server/live/event_streams.h"
#include "server/lookups/lookup_routes.h"
#include "server/lookups/lookup_store.h"
#include "server/metrics/rate_history.h"
#include "server/query/batch_route.h"
#include "server/query/cache_routes.h"
#include "server/receivers/receivers.h"
#include "server/routes/index_routes.h"
#include "server/routes/mcp_route.h"
#include "server/routes/openapi_route.h"
#include "server/routes/routes.h"
#include "server/searches/search_shelf.h"
#include "server/shippers/delivery.h"
#include "server/shippers/shippers_route.h"
#include "server/sockets/socket_doors.h"
#include "server/ui/page.h"
#include "services/indexes/retention_manager.h"

namespace lynxdb::server {
namespace {

constexpr std::size_t kInquiryThreads = 4;
constexpr std::size_t kInquiriesWaitingMax = 256;
constexpr std::size_t kIndexChangesWaitingMax = 16;
constexpr std::size_t kSearchThreads = 2;
constexpr std::size_t kSearchRequestsWaitingMax = 64;
constexpr std::size_t kAlertRouteThreads = 2;
constexpr std::size_t kAlertRequestsWaitingMax = 64;
constexpr std::size_t kFlushRequestsWaitingMax = 16;
constexpr std::size_t kLookupThreads = 2;
constexpr std::size_t kLookupRequestsWaitingMax = 32;

// Its name was checked when the configuration was read.
event::TimeZone default_zone(const config::ServerConfig& config) {
  const Result<event::TimeZone> zone = event::TimeZone::named(config.ingest.default_timezone);
  return zone.has_value() ? *zone : event::TimeZone();
}

ingest::IngestLimits ingest_limits(const config::ServerConfig& config,
                                   indexes::RetentionManager* manager) {
  ingest::IngestLimits limits{.body_bytes_max = config.ingest.max_body_bytes,
                              .line_bytes_max = config.ingest.max_line_bytes,
                              .fields_max = config.ingest.max_fields_per_event,
                              .zone = default_zone(config),
                              .joins_lines = config.ingest.multiline,
                              .time_fields = config.ingest.time_fields,
                              .requests_per_second = config.http.rate_limit,
                              .retention = retention::fixed_policy(config.retention)};
  if (manager != nullptr) {
    limits.current_retention = [manager] { return manager->policy(); };
    limits.current_time = [manager] { return manager->now(); };
  }
  limits.dedup_window = config.ingest.dedup_window;
  if (config.ingest.source_names != "auto")
    limits.container_sources = config.ingest.source_names == "container";
  return limits;
}

QueryLimits query_limits(const config::ServerConfig& config) {
  return {.sync_timeout = config.query.sync_timeout,
          .runtime_max = config.query.max_query_runtime,
          .running_max = config.query.max_concurrent,
          .waiting_max = config.query.max_queued,
          .rows_default = config.query.default_result_limit,
          .rows_max = config.query.max_result_limit,
          .memory_bytes_max = config.query.max_query_memory_bytes,
          .log_zone = default_zone(config).is_utc() ? "" : config.ingest.default_timezone,
          .text_bytes_max = config.query.max_query_length_bytes,
          .threads = base::usable_cores(),
          .spill_directory = config.query.spill_dir.empty() ? "/tmp" : config.query.spill_dir,
          .spill_bytes_max = config.query.max_temp_dir_bytes,
          .slow_threshold = std::chrono::milliseconds(config.query.slow_query_threshold_ms),
          .partial_results = config.cluster.partial_results,
          .es_matches_words = config.query.es_match_words,
          .result_cache_bytes = config.query.result_cache_bytes,
          .disabled_shortcuts = config.query.disabled_shortcuts};
}

Result<query::LogPosition> read_log_end(EventReader& reader) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(3);
  return TRY(reader.view_with({.deadline = deadline}))->log_end();
}

class RunningServer final : public Server {
 public:
  RunningServer(const config::ServerConfig& config, ServerParts parts, ServerInfo info,
                std::unique_ptr<Listener> listener)
      : info_(std::move(info)),
        shippers_(std::make_shared<shippers::Registry>(parts.clock, info_.node_name, info_.log)),
        listener_(std::move(listener)),
        lookups_({parts.metadata, parts.objects, parts.clock, parts.catch_up, info_.log}, config),
        gate_({.metadata = parts.metadata,
               .sink = parts.sink,
               .clock = parts.clock,
               .node_name = info_.node_name,
               .log = info_.log,
               .root_key = info_.root_key,
               .catch_up = parts.catch_up},
              config.http.cors_origins),
        control_(config, parts, info_),
        ingest_(parts.sink, parts.clock, ingest_limits(config, parts.retention),
                base::usable_cores()),
        socket_doors_(ingest_, gate_, *shippers_, info_.log),
        activities_(parts.clock,
                    {info_.node_name, config.query.job_ttl, config.query.job_gc_interval,
                     parts.ask_nodes, [this] { return rates_.line(); }}),
        query_(parts.reader, activities_, parts.clock, query_limits(config),
               config.query.global_query_pool_bytes, &lookups_),
        tails_(parts.clock, config.tail.max_concurrent_sessions, config.tail.max_session_duration),
        job_streams_(parts.clock, config.tail.max_concurrent_sessions,
                     config.tail.max_session_duration),
        rates_(parts.clock,
               [this] {
                 return RateHistory::Counts{ingest_.counters().events, query_.counters().started};
               }),
        receivers_(config, parts.clock, info_.log, info_.node_name, parts.ask_nodes),
        searches_(parts.metadata, parts.clock, parts.catch_up),
        definitions_({catalog::builtin_kinds(), parts.metadata, parts.clock, parts.catch_up,
                      info_.log, std::bind_front(read_log_end, std::ref(parts.reader))},
                     config),
        evaluator_({parts.metadata, query_, receivers_.dispatcher(), parts.sink,
                    gate_.authority().audit(), parts.clock, info_.node_name, parts.catch_up,
                    info_.log}),
        alert_routes_({evaluator_, query_, receivers_.dispatcher(), parts.metadata, parts.clock,
                       parts.catch_up, parts.ask_nodes}),
        api_{.front = listener_->front(),
             .gate = gate_,
             .ingest = ingest_,
             .query = query_,
             .activities = activities_,
             .inquiries = *inquiries_,
             .tails = tails_,
             .job_streams = job_streams_,
             .searches = searches_,
             .search_work = *search_work_,
             .store = parts.monitor,
             .clock = parts.clock,
             .cluster = parts.cluster,
             .version = info_.version,
             .cluster_id = info_.cluster_id,
             .node_name = info_.node_name,
             .certificate_days_left = [this] { return listener_->certificate_days_left(); }} {
    api_.write_door_metrics = [this](MetricsText& out) { socket_doors_.write_metrics(out); };
    api_.flush = parts.flush;
    api_.connection_limit = &listener_->connection_limit();
    if (const std::string warning = api_.connection_limit->warning(); !warning.empty())
      info_.log(base::Severity::kWarning, warning);
    api_.lookups = &lookups_;
    api_.alerts = &evaluator_;
    receivers_.set_may_send([this] { return evaluator_.may_send(); });
    alert_routes_.add_to(listener_->front().router(), *alert_work_);
    api_.receivers = &receivers_;
    receivers_.add_routes(listener_->front().router());
    add_flush_route(listener_->front().router(), parts.flush_and_mirror, *flush_work_);
    add_share_store_route(listener_->front().router(), parts.share_store, *flush_work_);
    definitions_.add_to(listener_->front().router(), *search_work_);
    control_.attach(api_);
    shippers_->set_masker(control_.pipelines().message_masker());
    definitions_.after_changing("pipeline", [this] { return control_.pipelines().await_nodes(); });
    add_all_routes(listener_->front().router(), api_);
    add_batch_route(listener_->front().router(), api_);
    add_lookup_routes(listener_->front().router(), api_, *lookup_work_);
    add_cache_routes(listener_->front().router(), api_);
    add_dashboard_routes(listener_->front().router(), api_,
                         {definitions_, parts.metadata, parts.catch_up});
    add_mcp_route(listener_->front().router(), api_, config.http.cors_origins);
    add_openapi_route(listener_->front().router());
    shippers::add_shippers_route(listener_->front().router(), api_, *shippers_, parts.ask_nodes);
    backups_.emplace(api_, parts, info_.log);
    deletes_.emplace(api_, parts, info_.log);
    listener_->front().set_tracker(shippers::track_deliveries(shippers_));
    listener_->front().set_files(config.no_ui ? Front::Files(disabled_page_response)
                                              : std::bind_front(page_response, page_files()));
    gate_.configure(config, listener_->urls());
    api_.retention = parts.retention;
    add_index_routes(listener_->front().router(), api_, *index_work_, parts.catch_up);
    if (api_.retention != nullptr)
      api_.retention->set_audit([&authority = gate_.authority()](const auto& fields) {
        if (authority.mode() != auth::Mode::kOff) authority.audit()->add({.fields = fields});
      });
    listener_->front().set_guard(
        {.admit = std::bind_front(&Gate::admit, &gate_), .audit = Gate::audit});
    query_.set_definitions(std::bind_front(&QueryDefinitions::add_to,
                                           std::make_shared<QueryDefinitions>(parts.metadata)));
    query_.on_slow_query([this](std::string_view id, std::chrono::milliseconds took) {
      info_.log(base::Severity::kInfo,
                "slow query " + std::string(id) + ": " + std::to_string(took.count()) + " ms");
    });
    query_.on_store_failure([this](const Error& error) {
      info_.log(
          base::Severity::kError,
          "query: " + error.message + (error.suggestion.empty() ? "" : "; " + error.suggestion));
    });
    if (parts.problems != nullptr)
      problem_check_ = parts.problems->add_scoped(std::bind_front(&RunningServer::check, this));
  }
  ~RunningServer() override { stop(std::chrono::nanoseconds(0)); }

  SocketDoors& socket_doors() { return socket_doors_; }
  // These services call into others, so their threads begin after the constructor's wiring.
  void start_services() {
    evaluator_.start();
    deletes_->start();
  }

  std::uint16_t port() const override { return listener_->port(); }
  const Router& router() const override { return listener_->front().router(); }
  std::vector<std::string> urls() const override { return listener_->urls(); }
  std::string certificate_fingerprint() const override {
    return listener_->certificate_fingerprint();
  }

  Result<std::string> inquire(std::string_view question) override {
    const Inquiry inquiry = TRY(decode_inquiry(question));
    if (auto answer = control_.answer(inquiry)) return *std::move(answer);
    if (inquiry.verb == Inquiry::Verb::kAlerts) return alert_routes_.answer(inquiry);
    if (inquiry.verb == Inquiry::Verb::kDeletes) {
      TRY(deletes_->catch_up());
      return std::string();
    }
    if (inquiry.verb == Inquiry::Verb::kReceivers)
      return encode_receiver_report(receivers_.report());
    if (inquiry.verb == Inquiry::Verb::kShippers) return encode_report(shippers_->report(inquiry));
    return activities_.answer(inquiry);
  }

  Result<> reload(const config::ServerConfig& config) override {
    TRY(listener_->reload(config));
    TRY(socket_doors_.reload(config));
    gate_.configure(config, listener_->urls());
    ingest_.set_limits(ingest_limits(config, api_.retention));
    query_.set_limits(query_limits(config));
    receivers_.reload(config);
    definitions_.reload(config);
    lookups_.reload(config);
    control_.reload(config);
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
    evaluator_.stop();
    alert_work_.reset();
    receivers_.stop();
    backups_->stop();
    deletes_->stop();
    flush_work_.reset();
    lookup_work_.reset();
    inquiries_.reset();
    search_work_.reset();
    query_.stop();
    control_.stop();
    index_work_.reset();
    if (api_.retention != nullptr) api_.retention->set_audit({});
    gate_.stop(std::min<std::chrono::nanoseconds>(grace, std::chrono::seconds(2)));
  }

 private:
  void check(std::vector<base::Problem>& out) const {
    if (auto problem = listener_->connection_limit().problem()) out.push_back(*std::move(problem));
    if (listener_->certificate_days_left().value_or(0) < 0)
      out.push_back(
          {.cause = "https_certificate",
           .message = "the HTTPS certificate expired: renew the file that tls.cert_file names",
           .advice = "reload the server after renewing it"});
  }

  const ServerInfo info_;
  const std::shared_ptr<shippers::Registry> shippers_;
  // Stopped first, destroyed behind the services: their tasks may still hold its requests.
  const std::unique_ptr<Listener> listener_;
  LookupStore lookups_;
  Gate gate_;
  DataControl control_;
  ingest::Ingester ingest_;
  SocketDoors socket_doors_;
  Activities activities_;
  QueryService query_;
  std::optional<ingest::WorkQueue> inquiries_{std::in_place, kInquiryThreads, kInquiriesWaitingMax};
  std::optional<ingest::WorkQueue> index_work_{std::in_place, 1, kIndexChangesWaitingMax};
  EventStreams tails_;
  EventStreams job_streams_;
  RateHistory rates_;
  Receivers receivers_;
  SearchShelf searches_;
  DefinitionRoutes definitions_;
  std::optional<ingest::WorkQueue> lookup_work_{std::in_place, kLookupThreads,
                                                kLookupRequestsWaitingMax};
  std::optional<ingest::WorkQueue> flush_work_{std::in_place, 1, kFlushRequestsWaitingMax};
  std::optional<ingest::WorkQueue> search_work_{std::in_place, kSearchThreads,
                                                kSearchRequestsWaitingMax};
  Evaluator evaluator_;
  AlertRoutes alert_routes_;
  std::optional<ingest::WorkQueue> alert_work_{std::in_place, kAlertRouteThreads,
                                               kAlertRequestsWaitingMax};
  Api api_;
  std::optional<BackupApi> backups_;
  std::optional<DeleteApi> deletes_;
  base::Problems::Registration problem_check_;  // Last, so that it is removed first.
};

}  // namespace

Result<std::unique_ptr<Server>> Server::start(const config::ServerConfig& config, ServerParts parts,
                                              ServerInfo info, std::unique_ptr<Listener> listener) {
  if (listener == nullptr)
    listener = TRY(Listener::start(config, std::make_shared<StartProgress>()));
  Listener& door = *listener;
  auto server =
      std::make_unique<RunningServer>(config, parts, std::move(info), std::move(listener));
  TRY(server->socket_doors().open(config, door.connection_limit()));
  server->start_services();
  door.open();
  return std::unique_ptr<Server>(std::move(server));
}

retention::Now ServerParts::now() const {
  return retention == nullptr ? retention::trust(clock.wall_ns()) : retention->now();
}

}  // namespace lynxdb::server
