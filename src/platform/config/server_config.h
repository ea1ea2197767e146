// The configuration of a server, typed: every key of setting_keys.h has its field here, under the
// same name. Sizes are bytes, durations std::chrono.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "platform/base/ip_address.h"
#include "platform/base/result.h"
#include "platform/config/alerts_config.h"
#include "platform/config/settings.h"
#include "platform/config/values.h"
#include "platform/retention/rules.h"

namespace lynxdb::config {

using Duration = std::chrono::nanoseconds;

enum class LogLevel : std::uint8_t { kDebug, kInfo, kWarn, kError };
enum class LogFormat : std::uint8_t { kText, kJson };
enum class Compression : std::uint8_t { kLz4, kZstd };
enum class WalSyncMode : std::uint8_t { kNone, kWrite, kFsync };
enum class TimeBucket : std::uint8_t { kDaily, kHourly };
enum class MetadataEngine : std::uint8_t { kRaft, kEtcd };
enum class AuthMode : std::uint8_t { kEnforce, kObserve };

struct TlsConfig {
  bool enabled = false;
  std::string cert_file;
  std::string key_file;
  std::string ca_file;  // Of the cluster port and etcd only.
};

struct SignInConfig {
  struct Oidc {
    std::string issuer;  // Empty: off.
    std::string client_id;
    std::string client_secret;
    std::string redirect_url;
    std::string name;
    std::vector<std::string> scopes;
    std::string user_claim;
    std::string groups_claim;
    std::string ca_file;
    Duration session_duration{};
    std::string token_auth_method;
    std::vector<std::string> trusted_audiences;
  };
  struct Proxy {
    std::string user_header;  // Empty: off.
    std::string groups_header;
    std::vector<base::IpNetwork> networks;
  };

  Oidc oidc;
  Proxy proxy;
  std::vector<std::string> groups;  // GROUP=SCOPE
};

struct AuthConfig {
  bool enabled = false;
  bool is_waived = false;              // The operator wrote `auth.enabled: false`.
  bool enabled_for_new_store = false;  // False if auth.enabled or auth.mode is set.
  AuthMode mode{};
  bool public_metrics = true;
  std::string public_metric_names = "hide";
  std::string root_key_file;
  SignInConfig sign_in;
};

struct StorageConfig {
  Compression compression{};
  std::uint64_t row_group_size = 0;  // Rows.
  std::uint64_t flush_threshold_bytes = 0;
  Duration flush_idle_timeout{};  // 0 = by size only.
  Duration flush_max_age{};       // 0 = ten times flush_idle_timeout.
  std::uint64_t max_immutable = 0;
  WalSyncMode wal_sync_mode{};
  Duration wal_sync_interval{};
  std::uint64_t wal_sync_bytes = 0;  // 0 = by interval only.
  std::uint64_t wal_max_segment_bytes = 0;
  std::string s3_bucket;  // Empty: no S3.
  std::string s3_region;
  std::string s3_prefix;
  std::string s3_endpoint;
  bool s3_force_path_style = false;
  std::string s3_sse;  // "auto", or a value of x-amz-server-side-encryption.
  std::string s3_sse_kms_key_id;
  std::string object_store;  // file:///dir, or empty.
  Duration deletion_grace{};
  std::uint64_t staging_max_bytes = 0;
  std::uint64_t segment_cache_bytes = 0;
  Duration remote_fetch_timeout{};
  std::uint64_t cache_max_bytes = 0;
  std::uint64_t mapped_max_bytes = 0;  // Never 0: computed from RAM.
  Duration cache_ttl{};
  Duration compaction_interval{};
  std::uint64_t compaction_workers = 0;
  std::uint64_t compaction_rate_limit_mb = 0;  // MB per second, 0 = none.
  std::uint64_t l0_threshold = 0;
  std::uint64_t l1_threshold = 0;
  std::uint64_t l2_target_bytes = 0;
  TimeBucket partition_by{};
  std::uint64_t disk_high_percent = 0;
  std::uint64_t disk_full_percent = 0;
};

struct QueryConfig {
  Duration sync_timeout{};
  Duration max_query_runtime{};  // 0 = no limit.
  std::uint64_t max_concurrent = 0;
  std::uint64_t max_queued = 0;
  std::uint64_t default_result_limit = 0;
  std::uint64_t max_result_limit = 0;
  std::uint64_t max_query_memory_bytes = 0;
  std::uint64_t global_query_pool_bytes = 0;  // Never 0: computed from RAM.
  std::string spill_dir;                      // Never empty, unless there is no data directory.
  std::uint64_t max_temp_dir_bytes = 0;
  std::uint64_t max_query_length_bytes = 0;
  std::uint64_t result_cache_bytes = 0;  // 0 = off.
  std::vector<std::string> disabled_shortcuts;
  bool es_match_words = false;
  Duration job_ttl{};
  Duration job_gc_interval{};
  std::uint64_t slow_query_threshold_ms = 0;  // 0 = none.
};

struct LokiConfig {
  std::vector<std::string> labels;
  std::uint64_t max_series = 0;
  std::uint64_t max_lines = 0;
  bool scope_by_tenant = false;
};

struct LookupsConfig {
  std::uint64_t table_bytes_max = 0;
  std::uint64_t total_bytes_max = 0;  // Of one audience.
  std::uint64_t cache_bytes = 0;
  std::string geoip_city_file;  // Empty: none.
};

struct IngestConfig {
  std::uint64_t max_body_bytes = 0;
  std::uint64_t max_line_bytes = 0;
  bool multiline = true;
  std::string default_timezone;
  std::vector<std::string> time_fields;
  std::string source_names = "auto";
  std::uint64_t max_fields_per_event = 0;
  Duration dedup_window{};
  std::uint64_t dedup_max_batches = 0;
  std::vector<base::IpNetwork> allowed_networks;  // Empty: all.
};

struct HttpConfig {
  Duration idle_timeout{};
  Duration shutdown_timeout{};
  Duration read_header_timeout{};
  std::uint64_t rate_limit = 0;  // Requests per second and client, 0 = none.
  std::vector<base::IpNetwork> trusted_proxies;
  std::uint64_t max_connections = 0;
  std::vector<std::string> cors_origins;
  std::vector<std::string> allowed_hosts;
  std::string path_prefix;  // "/logs", or empty.
};

struct TailConfig {
  std::uint64_t max_concurrent_sessions = 0;
  Duration max_session_duration{};
};

struct SyslogConfig {
  std::optional<Address> udp;
  std::optional<Address> tcp;
  std::optional<Address> tls;
  std::string client_ca_file;
  std::string parser;
  std::string index;
};

struct GelfConfig {
  std::optional<Address> udp;
  std::optional<Address> tcp;
  std::string index;
};

struct FluentConfig {
  std::optional<Address> listen;
  bool tls = false;
  std::string index;
  std::string shared_key;
};

struct OtlpConfig {
  std::optional<Address> http_listen;
  std::optional<Address> grpc_listen;
};

struct ClusterConfig {
  bool enabled = false;
  std::string node_id;
  std::string zone;
  std::vector<std::string> roles;
  std::vector<Address> seeds;
  Address listen;
  std::string advertise;       // host:port, or empty: found out at start.
  std::string advertise_http;  // host:port, or empty.
  std::uint64_t partition_count = 0;
  bool partition_count_is_set = false;  // Otherwise any existing count is as intended.
  std::uint64_t replication_factor = 0;
  std::uint64_t min_isr = 0;
  Duration heartbeat_interval{};
  Duration fence_timeout{};
  Duration lease_duration{};
  Duration isr_lag_timeout{};
  Duration request_timeout{};
  bool partial_results = false;
  Duration shard_query_timeout{};
  std::uint64_t max_concurrent_shard_queries = 0;
  bool rebalance_enabled = true;
  std::uint64_t rebalance_max_moves = 0;
  std::uint64_t feature_level_max = 0;  // 0: none.
  MetadataEngine metadata{};
  std::vector<std::string> etcd_endpoints;
  std::string etcd_prefix;
  std::string etcd_user;  // Empty: an etcd that asks for none.
  std::string etcd_password;
  TlsConfig etcd_tls;
  Duration max_clock_skew{};
  TlsConfig tls;
  bool auto_tls = true;  // Applies unless `tls` is enabled.
};

struct ServerConfig {
  Address listen;
  std::string data_dir;           // Empty: everything in memory.
  retention::Rules retention;     // `retention`, `indexes` and `storage.max_size`.
  bool retention_is_set = false;  // Otherwise the stored period applies, if there is one.
  LogLevel log_level{};
  LogFormat log_format{};
  TlsConfig tls;
  AuthConfig auth;
  StorageConfig storage;
  QueryConfig query;
  LokiConfig loki;
  LookupsConfig lookups;
  IngestConfig ingest;
  HttpConfig http;
  TailConfig tail;
  AlertsConfig alerts;
  SyslogConfig syslog;
  GelfConfig gelf;
  FluentConfig fluent;
  OtlpConfig otlp;
  bool no_ui = false;
  ClusterConfig cluster;

  // What the server may use, and the settings that were lowered to fit it (memory_shares.h).
  std::uint64_t memory_bytes = std::uint64_t{16} << 30U;  // Also if the machine does not say.
  std::map<std::string_view, std::uint64_t> lowered_sizes;
  std::string memory_warning;
};

// What the machine gives for defaults that depend on it.
struct Machine {
  std::uint64_t cores = 1;
  std::uint64_t memory_bytes = 0;  // That this process may use.
  std::string data_home;           // The data directory when none is configured.
  std::string aws_region;          // AWS_REGION, or empty.
};
Machine this_machine();

// Errors: kInvalidArgument where values contradict each other; the message names the keys and,
// where one was set, its place. Single values were checked when they were loaded.
Result<ServerConfig> make_server_config(const Settings& settings, const Machine& machine);

// The value of a key as the server uses it: Settings::effective(), except where what is not set
// depends on the machine or on other keys.
std::string value_in_use(std::string_view key, const Settings& settings, const Machine& machine);

}  // namespace lynxdb::config
