#include "services/host/limits.h"

#include "platform/base/machine_limits.h"
#include "services/indexes/retention_manager.h"

namespace lynxdb::services {
namespace {

// Its name was checked when the configuration was read.
event::TimeZone default_zone(const config::ServerConfig& config) {
  const Result<event::TimeZone> zone = event::TimeZone::named(config.ingest.default_timezone);
  return zone.has_value() ? *zone : event::TimeZone();
}

}  // namespace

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

queries::QueryLimits query_limits(const config::ServerConfig& config) {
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
          .disabled_shortcuts = config.query.disabled_shortcuts,
          .logql = {.labels = config.loki.labels,
                    .series_max = config.loki.max_series,
                    .lines_max = config.loki.max_lines,
                    .scopes_tenants = config.loki.scope_by_tenant}};
}

}  // namespace lynxdb::services
