// GET /metrics: everything that is counted, for Prometheus.
#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <ctime>
#include <filesystem>
#include <fstream>

#include "ingest/core/control.h"
#include "platform/base/cpu_quota.h"
#include "platform/base/shortcuts.h"
#include "platform/metrics/metrics_text.h"
#include "server/auth/gate.h"
#include "server/backup/backup_api.h"
#include "server/live/event_streams.h"
#include "server/metrics/memory_report.h"
#include "server/query/cache_routes.h"
#include "server/routes/metrics_page.h"
#include "server/routes/routes.h"
#include "services/alerting/alert_report.h"
#include "services/alerting/receivers.h"
#include "services/metering/usage_service.h"
#include "services/rollout/pipeline_service.h"

namespace lynxdb::server {
namespace {

const std::time_t kProcessStart = std::time(nullptr);

// As Prometheus' client libraries report them, so without our prefix.
std::string process_metrics() {
  std::string text;
  const auto add = [&text](std::string_view name, std::string_view help, auto value) {
    text += fmt::format("# HELP process_{0} {1}\n# TYPE process_{0} {2}\nprocess_{0} {3}\n", name,
                        help, name.ends_with("_total") ? "counter" : "gauge", value);
  };
  add("cpu_seconds_total", "User and system CPU time.",
      static_cast<double>(std::clock()) / CLOCKS_PER_SEC);
  add("start_time_seconds", "When the process started, since 1970.", kProcessStart);
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);) {
    const auto number = [&line] { return std::stoull(line.substr(line.find(':') + 1)); };
    if (line.starts_with("VmSize:")) add("virtual_memory_bytes", "Address space.", number() * 1024);
    if (line.starts_with("VmRSS:")) add("resident_memory_bytes", "Memory in RAM.", number() * 1024);
    if (line.starts_with("Threads:")) add("threads", "Threads.", number());
  }
  std::error_code error;
  if (const std::filesystem::directory_iterator files("/proc/self/fd", error); !error)
    add("open_fds", "Open file descriptors.", std::distance(files, {}));
  add("max_fds", "The limit on file descriptors.", ::sysconf(_SC_OPEN_MAX));
  if (rlimit limit{}; ::getrlimit(RLIMIT_AS, &limit) == 0)
    add("virtual_memory_max_bytes", "The limit on address space.", limit.rlim_cur);
  return text;
}

void write_http(metrics::MetricsText& out, const HttpCounters& http) {
  out.gauge("http_connections", "Open connections.", http.connections_active.load());
  out.counter("http_connections_total", "Connections accepted.", http.connections_total.load());
  out.counter("http_connections_refused_total", "Connections refused at the connection limit.",
              http.connections_refused.load());
  out.counter("http_requests_total", "Requests whose headers were read.",
              http.requests_total.load());
  out.counter("http_bad_requests_total", "Malformed HTTP requests.", http.requests_bad.load());
  out.family("http_responses_total", "counter", "Responses by status class.");
  for (std::size_t i = 1; i < std::size(http.responses_by_class); ++i)
    out.sample(http.responses_by_class[i].load(), {{"class", std::to_string(i) + "xx"}});
  out.counter("http_received_bytes_total", "Bytes received.", http.bytes_received.load());
  out.counter("http_sent_bytes_total", "Bytes sent.", http.bytes_sent.load());
}

void write_ingest(metrics::MetricsText& out, const ingest::IngestCounters& ingest) {
  out.counter("ingest_requests_total", "Ingest requests.", ingest.requests.load());
  out.counter("ingest_grouped_requests_total", "Requests that waited to be written with others.",
              ingest.grouped_requests.load());
  out.counter("ingest_groups_total", "Groups that those requests formed.", ingest.groups.load());
  out.counter("ingest_events_total", "Events stored.", ingest.events.load());
  out.counter("ingest_errors_total", "Events that could not be stored.",
              ingest.failed_events.load());
  out.counter("ingest_bytes_total", "Request body bytes, after decompression.",
              ingest.bytes.load());
  out.counter("ingest_retries_total", "Duplicate batches that were already stored.",
              ingest.retries.load());
  out.counter("ingest_refused_total", "Requests answered with 429 or 503.", ingest.refused.load());
}

void write_queries(metrics::MetricsText& out, queries::QueryService& query) {
  const queries::QueryCounters& counters = query.counters();
  out.counter("queries_total", "Queries started.", counters.started.load());
  out.family("query_failures_total", "counter", "Queries without a result, by reason.");
  out.sample(counters.failed.load(), {{"reason", "error"}});
  out.sample(counters.cancelled.load(), {{"reason", "cancelled"}});
  out.sample(counters.timed_out.load(), {{"reason", "timeout"}});
  out.sample(counters.refused.load(), {{"reason", "refused"}});
  out.gauge("queries_running", "Running queries.", query.running());
  out.gauge("queries_waiting", "Queued queries.", query.waiting());
  out.gauge("query_memory_bytes", "Memory held by queries.", query.pools().queries.used_bytes());
  out.counter("query_scanned_events_total", "Events that queries read.",
              counters.rows_scanned.load());
  out.counter("query_spilled_bytes_total", "Bytes that queries spilled to disk.",
              counters.spilled_bytes.load());
  out.histogram("query_duration_seconds", "How long queries took.", counters.latency);
}

void write_store(metrics::MetricsText& out, const StoreStatus& store) {
  out.gauge("events", "Events stored.", store.events);
  out.gauge("storage_bytes", "Bytes of segments.", store.storage_bytes);
  out.gauge("wal_bytes", "Bytes of the write-ahead log.", store.wal_bytes);
  out.gauge("segments", "Segments.", store.segments);
  out.gauge("memtable_events", "Events in memory, not flushed yet.", store.memtable_events);
  out.gauge("indexes", "Indexes.", store.indexes.size());
  if (store.disk_total_bytes == 0) return;
  out.gauge("disk_total_bytes", "Size of the data directory's disk.", store.disk_total_bytes);
  out.gauge("disk_used_bytes", "Used bytes on the data directory's disk.", store.disk_used_bytes);
}

}  // namespace

Response metrics_response(Api& api, bool shows_names) {
  metrics::MetricsText out;
  out.family("build_info", "gauge", "The running version.").sample(1, {{"version", api.version}});
  out.gauge("uptime_seconds", "Seconds since the start.",
            std::chrono::duration<double>(std::chrono::steady_clock::now() - api.started).count());
  write_health(out, to_string(health_of(api).state));
  write_problem_gauge(out, "problem", api.store.problems());
  out.family("http_certificate_days_left", "gauge",
             "Days until the HTTPS certificate expires, if there is one.");
  if (const auto days = api.certificate_days_left()) out.sample(*days, {});
  write_http(out, api.front.counters());
  out.counter("auth_refused_total", "Requests without a suitable key, including in observe mode.",
              api.gate.refused());
  write_ingest(out, api.ingest.counters());
  out.histogram("ingest_ack_duration_seconds", "How long batches took to become durable.",
                api.ingest.control()->acknowledgements);
  api.write_door_metrics(out);
  if (shows_names) {
    api.pipelines.write_metrics(out);
    api.usage.write_metrics(out);
  }
  api.backups->write_metrics(out);
  api.alerts.inspect(false, [&](const alerting::EvaluatorStatus& now) {
    alerting::write_alert_metrics(now, out);
  });
  api.receivers.write_metrics(out, shows_names);
  write_queries(out, api.queries);
  write_cache_metrics(out, api);
  out.family("query_shortcuts_total", "counter", "Times that a query optimisation was applied.");
  for (const base::Shortcut shortcut : base::all_shortcuts())
    out.sample(base::times_taken(shortcut), {{"shortcut", base::name_of(shortcut)}});
  out.gauge("tail_sessions", "Live tails.", api.tails.active());
  const StoreStatus store = store_status(api);
  write_store(out, store);
  api.memory->write_metrics(out, store);
  api.store.write_metrics(out);
  out.gauge("cpu_limit_cores", "The cores that this process may use.", base::cpu_quota());
  Response page = metrics_page(out);
  page.body += process_metrics();
  if (!shows_names)
    page.body += "# Usage, quota and pipeline series need a key: see auth.public_metric_names.\n";
  return page;
}

Response metrics_page(const metrics::MetricsText& text) {
  return {.content_type = "text/plain; version=0.0.4; charset=utf-8", .body = text.text()};
}

void add_metrics_route(Router& router, Api& api) {
  router.add({.method = Method::kGet,
              .pattern = "/metrics",
              .needs = auth::Permission::kMetrics,
              .handler =
                  [&api](const ExchangePtr& exchange) {
                    exchange->respond(
                        metrics_response(api, api.gate.shows_metric_names(exchange->request())));
                  },
              .always = true});
}

}  // namespace lynxdb::server
