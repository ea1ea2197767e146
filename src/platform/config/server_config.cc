#include "platform/config/server_config.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <type_traits>
#include <utility>

#include "platform/base/check.h"
#include "platform/base/machine_limits.h"
#include "platform/base/units.h"
#include "platform/config/receiver_settings.h"
#include "platform/config/server_config_checks.h"
#include "platform/config/setting_keys.h"
#include "platform/retention/period.h"

namespace lynxdb::config {
namespace {

// Gives each field the value of its key. Settings were checked when they were loaded, so nothing
// here can fail but the program.
class Reader {
 public:
  explicit Reader(const Settings& settings) : settings_(settings) {}

  void read_retention(retention::Rules& rules) {
    rules.all = retention::parse_period(text_of("retention")).value();
    read("storage.max_size", rules.total_bytes);
    for (const auto& [index, text] : settings_.index_settings("retention"))
      rules.by_index[index] = retention::parse_period(text).value();
    for (const auto& [index, text] : settings_.index_settings("max_size"))
      rules.bytes_by_index[index] = base::parse_size_bytes(text).value();
  }
  bool is_set(std::string_view name) const { return settings_.find(name) != nullptr; }

  void read(std::string_view name, std::string& field) { field = text_of(name); }
  void read(std::string_view name, bool& field) {
    field = parse_bool(text_of(name)).value_or(false);
  }
  void read(std::string_view name, std::vector<std::string>& field) {
    field = split_list(text_of(name));
  }
  void read(std::string_view name, Duration& field) {
    field = base::parse_duration_setting(text_of(name)).value();
  }
  void read(std::string_view name, std::uint64_t& field) {
    // A number without a unit is a size in bytes, too.
    field = base::parse_size_bytes(text_of(name)).value();
  }
  void read(std::string_view name, Address& field) {
    field = parse_address(text_of(name), default_port(*find_setting_key(name))).value();
  }
  void read(std::string_view name, std::optional<Address>& field) {
    const std::string text = text_of(name);
    if (!text.empty()) field = parse_address(text, default_port(*find_setting_key(name)));
  }
  void read(std::string_view name, std::vector<Network>& field) {
    for (const std::string& text : split_list(text_of(name)))
      if (const auto network = parse_network(text)) field.push_back(*network);
  }
  // Enumerators stand in the order of the key's choices.
  template <typename Enum>
    requires std::is_enum_v<Enum>
  void read(std::string_view name, Enum& field) {
    const std::string text = text_of(name);
    std::string_view choices = find_setting_key(name)->choices;
    std::underlying_type_t<Enum> index = 0;
    while (choices.substr(0, choices.find('|')) != text) {
      const std::size_t bar = choices.find('|');
      LYNXDB_CHECK(bar != std::string_view::npos);
      choices.remove_prefix(bar + 1);
      ++index;
    }
    field = static_cast<Enum>(index);
  }
  std::string text_of(std::string_view name) {
    read_.insert(name);
    return settings_.effective(name);
  }
  void read_tls(const std::string& prefix, TlsConfig& tls, bool has_switch) {
    for (const SettingKey& key : setting_keys()) {
      if (!key.name.starts_with(prefix)) continue;
      const std::string_view last = key.name.substr(prefix.size());
      if (last == "enabled" && has_switch) read(key.name, tls.enabled);
      if (last == "cert_file") read(key.name, tls.cert_file);
      if (last == "key_file") read(key.name, tls.key_file);
      if (last == "ca_file") read(key.name, tls.ca_file);
    }
  }
  bool has_read(std::string_view name) const { return read_.contains(name); }

 private:
  const Settings& settings_;
  std::set<std::string_view> read_;
};

void read_storage(Reader& in, StorageConfig& storage) {
  in.read("storage.compression", storage.compression);
  in.read("storage.row_group_size", storage.row_group_size);
  in.read("storage.flush_threshold", storage.flush_threshold_bytes);
  in.read("storage.flush_idle_timeout", storage.flush_idle_timeout);
  in.read("storage.flush_max_age", storage.flush_max_age);
  in.read("storage.memtable_shards", storage.memtable_shards);
  in.read("storage.max_immutable", storage.max_immutable);
  in.read("storage.wal_sync_mode", storage.wal_sync_mode);
  in.read("storage.wal_sync_interval", storage.wal_sync_interval);
  in.read("storage.wal_sync_bytes", storage.wal_sync_bytes);
  in.read("storage.wal_max_segment_size", storage.wal_max_segment_bytes);
  in.read("storage.s3_bucket", storage.s3_bucket);
  in.read("storage.s3_region", storage.s3_region);
  in.read("storage.s3_prefix", storage.s3_prefix);
  in.read("storage.s3_endpoint", storage.s3_endpoint);
  in.read("storage.s3_force_path_style", storage.s3_force_path_style);
  in.read("storage.object_store", storage.object_store);
  in.read("storage.tiering_interval", storage.tiering_interval);
  in.read("storage.tiering_parallelism", storage.tiering_parallelism);
  in.read("storage.deletion_grace", storage.deletion_grace);
  in.read("storage.staging_max_bytes", storage.staging_max_bytes);
  in.read("storage.segment_cache_size", storage.segment_cache_bytes);
  in.read("storage.remote_fetch_timeout", storage.remote_fetch_timeout);
  in.read("storage.cache_max_bytes", storage.cache_max_bytes);
  in.read("storage.mapped_max_bytes", storage.mapped_max_bytes);
  in.read("storage.cache_ttl", storage.cache_ttl);
  in.read("storage.compaction_interval", storage.compaction_interval);
  in.read("storage.compaction_workers", storage.compaction_workers);
  in.read("storage.compaction_rate_limit_mb", storage.compaction_rate_limit_mb);
  in.read("storage.l0_threshold", storage.l0_threshold);
  in.read("storage.l1_threshold", storage.l1_threshold);
  in.read("storage.l2_target_size", storage.l2_target_bytes);
  in.read("storage.partition_by", storage.partition_by);
  in.read("storage.disk_high_percent", storage.disk_high_percent);
  in.read("storage.disk_full_percent", storage.disk_full_percent);
}

void read_query(Reader& in, QueryConfig& query) {
  in.read("query.sync_timeout", query.sync_timeout);
  in.read("query.max_query_runtime", query.max_query_runtime);
  in.read("query.max_concurrent", query.max_concurrent);
  in.read("query.max_queued", query.max_queued);
  in.read("query.default_result_limit", query.default_result_limit);
  in.read("query.max_result_limit", query.max_result_limit);
  in.read("query.max_query_memory_bytes", query.max_query_memory_bytes);
  in.read("query.global_query_pool_bytes", query.global_query_pool_bytes);
  in.read("query.spill_dir", query.spill_dir);
  in.read("query.max_temp_dir_size_bytes", query.max_temp_dir_bytes);
  in.read("query.max_query_length", query.max_query_length_bytes);
  in.read("query.result_cache_bytes", query.result_cache_bytes);
  in.read("query.disabled_shortcuts", query.disabled_shortcuts);
  std::vector<std::string> definitions;  // Only pipe mode reads these files.
  in.read("query.definitions", definitions);
  in.read("query.es_match_words", query.es_match_words);
  in.read("query.job_ttl", query.job_ttl);
  in.read("query.job_gc_interval", query.job_gc_interval);
  in.read("query.slow_query_threshold_ms", query.slow_query_threshold_ms);
}

void read_ingest(Reader& in, IngestConfig& ingest) {
  in.read("ingest.max_body_size", ingest.max_body_bytes);
  in.read("ingest.max_batch_size", ingest.max_batch_events);
  in.read("ingest.max_line_bytes", ingest.max_line_bytes);
  in.read("ingest.multiline", ingest.multiline);
  ingest.default_timezone = in.text_of("ingest.default_timezone");
  ingest.time_fields = split_list(in.text_of("ingest.time_fields"));
  ingest.source_names = in.text_of("ingest.source_names");
  in.read("ingest.max_fields_per_event", ingest.max_fields_per_event);
  in.read("ingest.dedup_window", ingest.dedup_window);
  in.read("ingest.dedup_max_batches", ingest.dedup_max_batches);
}

void read_http(Reader& in, HttpConfig& http) {
  in.read("http.idle_timeout", http.idle_timeout);
  in.read("http.shutdown_timeout", http.shutdown_timeout);
  in.read("http.read_header_timeout", http.read_header_timeout);
  in.read("http.rate_limit", http.rate_limit);
  in.read("http.trusted_proxies", http.trusted_proxies);
  in.read("http.max_connections", http.max_connections);
  in.read("http.cors_origins", http.cors_origins);
  in.read("http.path_prefix", http.path_prefix);
  while (http.path_prefix.ends_with('/')) http.path_prefix.pop_back();
  if (!http.path_prefix.empty() && !http.path_prefix.starts_with('/'))
    http.path_prefix.insert(0, "/");
}

Result<> read_alerts(Reader& in, const Settings& settings, AlertsConfig& alerts) {
  in.read("alerts.heartbeat_url", alerts.heartbeat_url);
  in.read("http.external_url", alerts.external_url);
  while (alerts.external_url.ends_with('/')) alerts.external_url.pop_back();
  alerts.receivers = TRY(read_receivers(settings));
  return check_alert_urls(alerts, settings);
}

void read_sign_in(Reader& in, SignInConfig& sign_in) {
  in.read("auth.oidc.issuer", sign_in.oidc.issuer);
  in.read("auth.oidc.client_id", sign_in.oidc.client_id);
  in.read("auth.oidc.client_secret", sign_in.oidc.client_secret);
  in.read("auth.oidc.token_auth_method", sign_in.oidc.token_auth_method);
  in.read("auth.oidc.trusted_audiences", sign_in.oidc.trusted_audiences);
  in.read("auth.oidc.redirect_url", sign_in.oidc.redirect_url);
  in.read("auth.oidc.name", sign_in.oidc.name);
  in.read("auth.oidc.scopes", sign_in.oidc.scopes);
  in.read("auth.oidc.user_claim", sign_in.oidc.user_claim);
  in.read("auth.oidc.groups_claim", sign_in.oidc.groups_claim);
  in.read("auth.oidc.ca_file", sign_in.oidc.ca_file);
  in.read("auth.oidc.session_duration", sign_in.oidc.session_duration);
  in.read("auth.proxy.user_header", sign_in.proxy.user_header);
  in.read("auth.proxy.groups_header", sign_in.proxy.groups_header);
  in.read("auth.proxy.networks", sign_in.proxy.networks);
  in.read("auth.groups", sign_in.groups);
}

void read_doors(Reader& in, ServerConfig& config) {
  in.read("ingest.allowed_networks", config.ingest.allowed_networks);
  in.read("syslog.udp", config.syslog.udp);
  in.read("syslog.tcp", config.syslog.tcp);
  in.read("syslog.tls", config.syslog.tls);
  in.read("syslog.client_ca_file", config.syslog.client_ca_file);
  in.read("syslog.parser", config.syslog.parser);
  in.read("syslog.index", config.syslog.index);
  in.read("gelf.udp", config.gelf.udp);
  in.read("gelf.tcp", config.gelf.tcp);
  in.read("gelf.index", config.gelf.index);
  in.read("fluent.listen", config.fluent.listen);
  in.read("fluent.tls", config.fluent.tls);
  in.read("fluent.index", config.fluent.index);
  in.read("fluent.shared_key", config.fluent.shared_key);
  in.read("otlp.http_listen", config.otlp.http_listen);
  in.read("otlp.grpc_listen", config.otlp.grpc_listen);
}

void read_cluster(Reader& in, ClusterConfig& cluster) {
  in.read("cluster.enabled", cluster.enabled);
  in.read("cluster.node_id", cluster.node_id);
  in.read("cluster.zone", cluster.zone);
  in.read("cluster.roles", cluster.roles);
  in.read("cluster.listen", cluster.listen);
  in.read("cluster.advertise", cluster.advertise);
  in.read("cluster.advertise_http", cluster.advertise_http);
  in.read("cluster.partition_count", cluster.partition_count);
  cluster.partition_count_is_set = in.is_set("cluster.partition_count");
  in.read("cluster.replication_factor", cluster.replication_factor);
  in.read("cluster.min_isr", cluster.min_isr);
  in.read("cluster.heartbeat_interval", cluster.heartbeat_interval);
  in.read("cluster.fence_timeout", cluster.fence_timeout);
  in.read("cluster.lease_duration", cluster.lease_duration);
  in.read("cluster.isr_lag_timeout", cluster.isr_lag_timeout);
  in.read("cluster.request_timeout", cluster.request_timeout);
  in.read("cluster.partial_results", cluster.partial_results);
  in.read("cluster.shard_query_timeout", cluster.shard_query_timeout);
  in.read("cluster.max_concurrent_shard_queries", cluster.max_concurrent_shard_queries);
  in.read("cluster.rebalance_enabled", cluster.rebalance_enabled);
  in.read("cluster.rebalance_max_moves", cluster.rebalance_max_moves);
  in.read("cluster.feature_level_max", cluster.feature_level_max);
  in.read("cluster.metadata", cluster.metadata);
  in.read("cluster.etcd.endpoints", cluster.etcd_endpoints);
  in.read("cluster.etcd.prefix", cluster.etcd_prefix);
  in.read("cluster.etcd.user", cluster.etcd_user);
  in.read("cluster.etcd.password", cluster.etcd_password);
  in.read_tls("cluster.etcd.tls.", cluster.etcd_tls, false);
  in.read("cluster.max_clock_skew", cluster.max_clock_skew);
  in.read_tls("cluster.tls.", cluster.tls, true);
}

void read_rest(Reader& in, ServerConfig& config) {
  in.read("listen", config.listen);
  in.read("data_dir", config.data_dir);
  // As a shell would have done on the command line.
  const char* home = std::getenv("HOME");
  if (config.data_dir.starts_with("~/") && home != nullptr) config.data_dir.replace(0, 1, home);
  in.read_retention(config.retention);
  in.read("log_level", config.log_level);
  in.read("log_format", config.log_format);
  in.read_tls("tls.", config.tls, true);
  in.read("auth.enabled", config.auth.enabled);
  in.read("auth.mode", config.auth.mode);
  in.read("auth.public_metrics", config.auth.public_metrics);
  in.read("auth.root_key_file", config.auth.root_key_file);
  std::string initial_root_key;  // A secret that only the server command needs.
  in.read("auth.initial_root_key", initial_root_key);
  in.read("lookups.max_table_size", config.lookups.table_bytes_max);
  in.read("lookups.max_total_size", config.lookups.total_bytes_max);
  in.read("lookups.cache_size", config.lookups.cache_bytes);
  in.read("geoip.city_file", config.lookups.geoip_city_file);
  in.read("tail.max_concurrent_sessions", config.tail.max_concurrent_sessions);
  in.read("tail.max_session_duration", config.tail.max_session_duration);
  read_sign_in(in, config.auth.sign_in);
  read_doors(in, config);
  in.read("no_ui", config.no_ui);
  in.read("views.max_backfill_memory_bytes", config.views_max_backfill_memory_bytes);
}

// Also of a machine that does not say how much it has.
constexpr std::uint64_t kMappedBytesMin = std::uint64_t{128} << 20U;

// Ports of the cluster may be given three ways.
constexpr std::string_view kPortKeys[] = {"cluster.port", "cluster.grpc_port"};

void resolve_defaults(Reader& in, const Settings& settings, const Machine& machine,
                      ServerConfig& config) {
  if (settings.find("data_dir") == nullptr) config.data_dir = machine.data_home;
  if (settings.find("auth.enabled") == nullptr)
    config.auth.enabled = settings.find("auth.mode") != nullptr;
  if (config.storage.memtable_shards == 0) config.storage.memtable_shards = machine.cores;
  if (settings.find("storage.s3_region") == nullptr && !machine.aws_region.empty())
    config.storage.s3_region = machine.aws_region;
  if (config.storage.mapped_max_bytes == 0)
    config.storage.mapped_max_bytes = std::max(machine.memory_bytes / 2, kMappedBytesMin);
  if (config.query.global_query_pool_bytes == 0)
    config.query.global_query_pool_bytes = machine.memory_bytes / 4;
  if (config.query.spill_dir.empty() && !config.data_dir.empty())
    config.query.spill_dir = config.data_dir + "/tmp";

  ClusterConfig& cluster = config.cluster;
  for (const std::string_view key : kPortKeys) {
    std::uint64_t port = 0;
    in.read(key, port);
    if (settings.find(key) != nullptr) cluster.listen.port = static_cast<std::uint16_t>(port);
  }
  for (const std::string& seed : split_list(in.text_of("cluster.seeds")))
    if (const auto address = parse_address(seed, kClusterPort)) cluster.seeds.push_back(*address);
  if (settings.find("cluster.enabled") == nullptr)
    cluster.enabled = !cluster.node_id.empty() || !cluster.seeds.empty();
  if (settings.find("cluster.min_isr") == nullptr && cluster.replication_factor == 1)
    cluster.min_isr = 1;
}

}  // namespace

Machine this_machine() {
  const auto environment = [](const char* name) -> std::string {
    const char* value = std::getenv(name);
    return value == nullptr ? "" : value;
  };
  Machine machine;
  machine.cores = base::usable_cores();
  machine.memory_bytes = base::usable_memory_bytes();
  const std::string xdg = environment("XDG_DATA_HOME");
  const std::string home = environment("HOME");
  if (!xdg.empty())
    machine.data_home = xdg + "/lynxdb";
  else if (!home.empty())
    machine.data_home = home + "/.local/share/lynxdb";
  else
    machine.data_home = "/var/lib/lynxdb";  // A service without a home.
  machine.aws_region = environment("AWS_REGION");
  return machine;
}

Result<ServerConfig> make_server_config(const Settings& settings, const Machine& machine) {
  ServerConfig config;
  Reader in(settings);
  read_rest(in, config);
  read_storage(in, config.storage);
  read_query(in, config.query);
  read_ingest(in, config.ingest);
  read_http(in, config.http);
  TRY(read_alerts(in, settings, config.alerts));
  read_cluster(in, config.cluster);
  resolve_defaults(in, settings, machine, config);
  for (const SettingKey& key : setting_keys())
    LYNXDB_CHECK(in.has_read(key.name) || key.name == "default_format");  // Of the command line.
  TRY(check_consistent(config, settings));
  return config;
}

std::string value_in_use(std::string_view key, const Settings& settings, const Machine& machine) {
  const bool depends = key == "data_dir" || key == "storage.s3_region" ||
                       key == "cluster.enabled" || key == "auth.enabled";
  if (!depends || settings.find(key) != nullptr) return settings.effective(key);
  const auto config = make_server_config(settings, machine);
  if (!config) return settings.effective(key);
  if (key == "data_dir") return config->data_dir;
  if (key == "storage.s3_region") return config->storage.s3_region;
  if (key == "auth.enabled") return config->auth.enabled ? "true" : "false";
  return config->cluster.enabled ? "true" : "false";
}

}  // namespace lynxdb::config
