// /health, /stats, /status: how the server is.
#include <fmt/format.h>

#include <memory>
#include <span>

#include "consensus/metadata/metadata_store.h"
#include "consensus/metadata/views.h"
#include "data/event/json_writer.h"
#include "ingest/core/index_owner.h"
#include "platform/base/limit_hits.h"
#include "server/auth/gate.h"
#include "server/auth/local_caller.h"
#include "server/backup/backup_api.h"
#include "server/connection_limit.h"
#include "server/live/event_streams.h"
#include "server/metrics/memory_report.h"
#include "server/routes/index_routes.h"
#include "server/routes/metrics_page.h"
#include "server/routes/readiness.h"
#include "server/routes/routes.h"
#include "services/alerting/alert_report.h"
#include "services/alerting/receivers.h"
#include "services/metering/capacity.h"
#include "services/rollout/pipeline_service.h"

namespace lynxdb::server {
namespace {

std::int64_t uptime_seconds(const Api& api) {
  return std::chrono::duration_cast<std::chrono::seconds>(std::chrono::steady_clock::now() -
                                                          api.started)
      .count();
}

// Oldest and newest event over all indexes.
std::pair<std::optional<std::int64_t>, std::optional<std::int64_t>> time_range(
    const StoreStatus& store) {
  std::optional<std::int64_t> first;
  std::optional<std::int64_t> last;
  for (const IndexStatus& index : store.indexes) {
    if (index.first_ns) first = first ? std::min(*first, *index.first_ns) : *index.first_ns;
    if (index.last_ns) last = last ? std::max(*last, *index.last_ns) : *index.last_ns;
  }
  return {first, last};
}

// 503 only where events are refused with 503: who balances load must not take a server away that
// asks its clients to send less.
void respond_with_health(const Health& health, const ExchangePtr& exchange) {
  Response response;
  response.status = health.state == HealthState::kUnhealthy ? 503 : 200;
  event::JsonWriter out(response.body);
  const bool is_healthy = health.state == HealthState::kHealthy;
  out.begin_object().member("status", is_healthy ? "ok" : to_string(health.state));
  if (!is_healthy) out.member("reason", health.reason);
  out.end_object();
  response.body += '\n';
  exchange->respond(std::move(response));
}

// Health needs no key, but the problems of a degraded server name indexes, views and rules.
Health shown_to(const Request& request, const Api& api, Health found) {
  if (found.state == HealthState::kDegraded && !is_local_caller(request) &&
      api.gate.authority().mode() == auth::Mode::kEnforce)
    found.reason = "see lynxdb status";
  return found;
}

void health(Api& api, const ExchangePtr& exchange) {
  respond_with_health(shown_to(exchange->request(), api, health_of(api)), exchange);
}

// A restart mends nothing that /health reports, so any answer means that the node is alive.
void liveness(Api& /*api*/, const ExchangePtr& exchange) { respond_with_health({}, exchange); }

Health readiness_of(const Api& api, StartupWait& startup) {
  Health health = health_of(api);
  if (health.state == HealthState::kUnhealthy || startup.is_over()) return health;
  // Read first, because the root key becomes due when the feature level rises.
  const ClusterStatus cluster = api.store.cluster().value_or(ClusterStatus());
  if (!api.gate.authority().knows_mode())
    return {HealthState::kUnhealthy, "this node is catching up with its cluster"};
  if (api.gate.authority().awaits_first_key())
    return {HealthState::kUnhealthy, "the root key has not been created yet"};
  if (!api.pipelines.has_loaded())
    return {HealthState::kUnhealthy, "this node is loading its pipelines"};
  if (auto reason = startup.check(cluster)) return {HealthState::kUnhealthy, *std::move(reason)};
  return health;
}

// --- /stats
// ----------------------------------------------------------------------------------------

struct Sources {
  std::string largest;  // As JSON. Not all, since every loaded file may be a source.
  std::int64_t count = 0;
};

Result<Sources> source_counts(queries::QueryContext& context) {
  const auto running = TRY(context.start_text(
      "FROM * | stats count by _source | eventstats count AS sources | sort -count, _source | "
      "head 1000 | sort _source",
      {}));
  Sources sources;
  event::JsonWriter out(sources.largest);
  out.begin_array();
  while (const std::optional<event::EventBatch> batch = TRY(running->next())) {
    for (std::size_t row = 0; row < batch->rows(); ++row) {
      sources.count = (*batch->find("sources"))->view(row).as_int();
      out.begin_object().member("name", (*batch->find("_source"))->view(row));
      out.member("count", (*batch->find("count"))->view(row)).end_object();
    }
  }
  out.end_array();
  context.finished(*running);
  return sources;
}

std::string stats_json(Api& api, const Sources& sources) {
  const StoreStatus store = store_status(api);
  const std::int64_t now_ns = api.clock.wall_ns();
  const ingest::EventRate& rate = api.ingest.counters().rate;
  const auto [oldest, newest] = time_range(store);
  event::JsonObject out;
  out.member("uptime_seconds", uptime_seconds(api));
  out.member("storage_bytes", store.storage_bytes);
  out.member("total_events", store.events).member("events_total", store.events);
  out.member("events_today", rate.today(now_ns)).member("ingest_rate", rate.per_second(now_ns));
  out.member("index_count", store.indexes.size());
  out.member("segment_count", store.segments).member("segments", store.segments);
  out.member("memtable_events", store.memtable_events);
  out.member("buffered_events", store.memtable_events);
  out.member("wal_bytes", store.wal_bytes).name("sources").raw(sources.largest);
  out.member("source_count", sources.count);
  out.time_member("oldest_event", oldest);
  out.time_member("newest_event", newest);
  return out.finish();
}

void stats(Api& api, const ExchangePtr& exchange) {
  const std::string_view accept = exchange->request().headers.get("Accept");
  if (accept.starts_with("text/plain") || accept.find("openmetrics") != std::string_view::npos)
    return exchange->respond(metrics_response(api));
  api.query.answer(exchange, [&api](queries::QueryContext& context) -> Result<Response> {
    return data_response(stats_json(api, TRY(source_counts(context))));
  });
}

// --- /status
// ---------------------------------------------------------------------------------------

void write_queries(event::JsonWriter& out, Api& api) {
  const metrics::LatencyHistogram& latency = api.queries.counters().latency;
  const double average_ms =
      latency.count() == 0 ? 0
                           : latency.sum_seconds() * 1000 / static_cast<double>(latency.count());
  out.name("queries").begin_object().member("active", api.queries.running());
  out.member("avg_duration_ms", average_ms).name("jobs").begin_object();
  out.member("running", api.queries.running()).member("queued", api.queries.waiting());
  out.member("max_concurrent", api.query.limits().running_max).end_object().end_object();
}

void write_uploads(event::JsonWriter& out, const PendingUploads& uploads) {
  out.name("uploads").begin_object().member("pending", uploads.segments);
  out.member("pending_bytes", uploads.bytes);
  out.member("oldest_seconds", uploads.oldest_seconds);
  if (!uploads.problem.empty()) out.member("problem", uploads.problem);
  out.end_object();
}

void write_connections(event::JsonWriter& out, Api& api) {
  out.name("connections").begin_object();
  out.member("open", api.front.counters().connections_active.load());
  out.member("limit", api.connection_limit->per_listener());
  if (const std::string warning = api.connection_limit->warning(); !warning.empty())
    out.member("warning", warning);
  out.end_object();
}

void write_auth(event::JsonWriter& out, Api& api) {
  Gate& gate = api.gate;
  out.name("auth").begin_object().member("mode", to_string(gate.authority().mode()));
  if (const std::vector<std::string> warnings = gate.warnings(); !warnings.empty())
    out.name("warnings").strings(warnings);
  out.end_object();
}

StoreStatus without_own_indexes(const Api& api, StoreStatus store) {
  const auto history = std::ranges::find(store.indexes, auth::kAlertsIndex, &IndexStatus::name);
  if (history != store.indexes.end()) {
    store.events -= history->events;
    store.indexes.erase(history);
  }
  const auto audit = std::ranges::find(store.indexes, auth::kAuditIndex, &IndexStatus::name);
  if (audit == store.indexes.end() || api.gate.authority().mode() == auth::Mode::kOff) return store;
  store.events -= audit->events;
  store.indexes.erase(audit);
  return store;
}

// `indexes`: how many are stored, including the server's own.
void write_limit_status(event::JsonWriter& out, std::span<const base::LimitHit> hits,
                        std::size_t indexes) {
  out.name("limits").begin_object().name("reached").begin_array();
  for (const base::LimitHit& hit : hits) {
    out.begin_object().member("limit", hit.limit).member("team", hit.tenant);
    out.member("count", hit.count).member("last_at", event::ValueView::timestamp(hit.last_ns));
    out.member("message", hit.message).end_object();
  }
  out.end_array().name("warnings").begin_array();
  if (indexes >= ingest::kIndexesMax)
    out.string(fmt::format(
        "there are {} indexes, and the limit is {}: only teams that have few can create more",
        indexes, ingest::kIndexesMax));
  for (const base::LimitHit& hit : hits)
    out.string(fmt::format("{} reached the limit {} {}: {}",
                           hit.tenant.empty() ? "unrestricted clients" : "team " + hit.tenant,
                           hit.limit, hit.count == 1 ? "once" : fmt::format("{} times", hit.count),
                           hit.message));
  out.end_array().end_object();
}

void status(Api& api, const ExchangePtr& exchange) {
  StoreStatus store = api.store.status();
  const std::size_t indexes = store.indexes.size();
  store = without_own_indexes(api, std::move(store));
  const std::int64_t now_ns = api.clock.wall_ns();
  const ingest::EventRate& rate = api.ingest.counters().rate;
  const double usage = store.disk_total_bytes == 0
                           ? 0
                           : 100.0 * static_cast<double>(store.disk_used_bytes) /
                                 static_cast<double>(store.disk_total_bytes);
  event::JsonObject out;
  out.member("version", api.version).member("uptime_seconds", uptime_seconds(api));
  write_members(out, store.feature_level);
  const Health health = health_of(api);
  out.member("health", to_string(health.state));
  if (health.state != HealthState::kHealthy) out.member("health_reason", health.reason);
  const std::vector<ClusterProblem> problems = api.store.problems();
  write_problems(out, problems);
  metering::write_capacity(
      out, *api.metadata->state(),
      std::ranges::contains(problems, "compaction_backlog", &ClusterProblem::cause));
  if (const auto days = api.certificate_days_left()) out.member("certificate_days_left", *days);
  api.backups->write_status(out);
  api.alerts.inspect(
      false, [&](const alerting::EvaluatorStatus& now) { alerting::write_alert_status(now, out); });
  api.receivers.write_status(out);
  write_auth(out, api);
  out.name("storage").begin_object().member("used_bytes", store.storage_bytes + store.wal_bytes);
  out.member("total_bytes", store.disk_total_bytes).member("usage_percent", usage).end_object();
  out.name("events").begin_object().member("total", store.events);
  out.member("today", rate.today(now_ns)).member("ingest_rate", rate.per_second(now_ns));
  out.end_object();
  if (const auto cluster = api.store.cluster()) {
    write_members(out.name("cluster").begin_object(), *cluster);
    out.end_object();
  }
  write_uploads(out, store.pending_uploads);
  write_connections(out, api);
  api.memory->write_status(out);
  write_queries(out, api);
  write_limit_status(out, api.limit_hits->recent(), indexes);
  const std::size_t views =
      api.metadata ? api.metadata->state()->records.list(metadata::kViewStateKind).size() : 0;
  out.name("views").begin_object().member("total", views).end_object();
  out.name("tail").begin_object().member("active_sessions", api.tails.active()).end_object();
  out.name("retention").begin_object().member("policy", store.retention);
  write_retention(out, api, store);
  out.time_member("oldest_event", time_range(store).first);
  out.end_object();
  exchange->respond(data_response(out.finish()));
}

}  // namespace

StoreStatus store_status(const Api& api) { return without_own_indexes(api, api.store.status()); }

Health health_of(const Api& api) {
  if (api.front.shutting_down()) return {HealthState::kUnhealthy, "shutting down"};
  Health health = api.store.health();
  if (health.state != HealthState::kUnhealthy && api.gate.authority().awaits_first_key())
    health = {HealthState::kDegraded, health.reason + (health.reason.empty() ? "" : "; ") +
                                          "the root key has not been created yet"};
  return health;
}

void add_status_routes(Router& router, Api& api) {
  using NoParameters = std::vector<std::string_view>;
  // Probes may ask as they like.
  const auto add = [&](std::string pattern, void (*handle)(Api&, const ExchangePtr&), bool always) {
    router.add({.method = Method::kGet,
                .pattern = std::move(pattern),
                .needs = always ? auth::Permission::kNone : auth::Permission::kMonitor,
                .handler = [&api, handle](const ExchangePtr& exchange) { handle(api, exchange); },
                .cancellable = !always,
                .always = always,
                .parameters = always ? std::nullopt : std::optional(NoParameters())});
  };
  add("/health", health, true);
  add("/api/v1/health", health, true);
  add("/health/live", liveness, true);
  router.add({.method = Method::kGet,
              .pattern = "/health/ready",
              .needs = auth::Permission::kNone,
              .handler =
                  [&api, startup = std::make_shared<StartupWait>(api.clock, api.log)](
                      const ExchangePtr& exchange) {
                    respond_with_health(
                        shown_to(exchange->request(), api, readiness_of(api, *startup)), exchange);
                  },
              .always = true});
  add("/api/v1/stats", stats, false);
  add("/api/v1/status", status, false);
}

}  // namespace lynxdb::server
