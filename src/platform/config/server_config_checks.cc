#include "platform/config/server_config_checks.h"

#include <chrono>
#include <initializer_list>

#include "platform/base/feature_level.h"
#include "platform/config/sign_in_checks.h"

namespace lynxdb::config {
namespace {

// The error, with the place of the first of `keys` that somebody set.
Error contradiction(const Settings& settings, std::initializer_list<std::string_view> keys,
                    std::string message, std::string suggestion = "") {
  Error error{ErrorCode::kInvalidArgument, std::move(message), std::move(suggestion)};
  for (const std::string_view key : keys)
    if (const Settings::Value* value = settings.find(key))
      return std::move(error).in(value->origin);
  return error;
}

Result<> check_tls(const TlsConfig& tls, const std::string& prefix, const Settings& settings) {
  if (tls.cert_file.empty() == tls.key_file.empty()) return {};
  return contradiction(
      settings, {prefix + "cert_file", prefix + "key_file"},
      prefix + "cert_file and " + prefix + "key_file are required together: set both");
}

Result<> check_storage(const StorageConfig& storage, const Settings& settings) {
  if (!storage.object_store.empty() && !storage.s3_bucket.empty())
    return contradiction(settings, {"storage.object_store", "storage.s3_bucket"},
                         "storage.object_store and storage.s3_bucket are mutually exclusive");
  if (!storage.object_store.empty() && !storage.object_store.starts_with("file:///"))
    return contradiction(settings, {"storage.object_store"},
                         "storage.object_store must begin with file:///",
                         "for S3, set storage.s3_bucket");
  if (storage.s3_sse == "AES256" && !storage.s3_sse_kms_key_id.empty())
    return contradiction(settings, {"storage.s3_sse", "storage.s3_sse_kms_key_id"},
                         "storage.s3_sse is AES256, which uses no KMS key",
                         "set it to aws:kms, or remove storage.s3_sse_kms_key_id");
  if (storage.s3_sse_kms_key_id.find_first_of(" \t\r\n") != std::string::npos)
    return contradiction(settings, {"storage.s3_sse_kms_key_id"},
                         "storage.s3_sse_kms_key_id contains white space");
  if (storage.disk_high_percent > storage.disk_full_percent)
    return contradiction(settings, {"storage.disk_high_percent", "storage.disk_full_percent"},
                         "storage.disk_high_percent is above storage.disk_full_percent");
  return {};
}

Result<> check_query(const QueryConfig& query, const Settings& settings) {
  if (query.default_result_limit > query.max_result_limit)
    return contradiction(settings, {"query.default_result_limit", "query.max_result_limit"},
                         "query.default_result_limit is above query.max_result_limit");
  return {};
}

Result<> check_networks(const Settings& settings) {
  for (const std::string_view key :
       {"http.trusted_proxies", "ingest.allowed_networks", "auth.proxy.networks"})
    for (const std::string& network : split_list(settings.effective(key)))
      if (!base::parse_ip_network(network))
        return contradiction(
            settings, {key},
            "'" + network + "' in " + std::string(key) + " is not a valid IP address or network",
            "expected a value such as 10.0.0.7 or 10.0.0.0/8");
  return {};
}

Result<> check_seeds(const Settings& settings) {
  for (const std::string& seed : split_list(settings.effective("cluster.seeds")))
    if (!parse_address(seed, kClusterPort))
      return contradiction(settings, {"cluster.seeds"},
                           "'" + seed + "' in cluster.seeds is not a valid address",
                           "expected host:port");
  return {};
}

bool is_node_id(std::string_view id) {
  constexpr std::size_t kLongest = 64;
  constexpr std::string_view kAllowed =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-";
  return !id.empty() && id.size() <= kLongest &&
         id.find_first_not_of(kAllowed) == std::string_view::npos;
}

// A partition's next leader goes on without the one before as soon as that has not followed for
// isr_lag_timeout; by then its lease must be over by anybody's clock, with two that run 10 % apart.
Result<> check_isr_lag(const ClusterConfig& cluster, const Settings& settings) {
  const Duration needed = cluster.lease_duration * 5 / 4;
  if (cluster.isr_lag_timeout >= needed) return {};
  const auto needed_ms = std::chrono::ceil<std::chrono::milliseconds>(needed).count();
  return contradiction(settings, {"cluster.isr_lag_timeout", "cluster.lease_duration"},
                       "cluster.isr_lag_timeout must be longer than cluster.lease_duration by a "
                       "quarter: queries could miss new events",
                       "set cluster.isr_lag_timeout to " + std::to_string(needed_ms) +
                           "ms or more, or cluster.lease_duration to less");
}

// The state machine takes no more (metadata/apply.cc): such a cluster would never form.
Result<> check_copies(const ClusterConfig& cluster, const Settings& settings) {
  constexpr std::uint64_t kCopiesMax = 7;
  if (cluster.replication_factor > kCopiesMax)
    return contradiction(settings, {"cluster.replication_factor"},
                         "cluster.replication_factor must be at most 7",
                         "3 replicas survive the loss of any one node, 5 of any two");
  if (cluster.min_isr > cluster.replication_factor)
    return contradiction(settings, {"cluster.min_isr", "cluster.replication_factor"},
                         "cluster.min_isr is above cluster.replication_factor");
  return {};
}

Result<> check_cluster_times(const ClusterConfig& cluster, const Settings& settings) {
  if (cluster.lease_duration >= cluster.fence_timeout)
    return contradiction(settings, {"cluster.lease_duration", "cluster.fence_timeout"},
                         "cluster.lease_duration must be less than cluster.fence_timeout");
  if (cluster.heartbeat_interval * 3 > cluster.fence_timeout)
    return contradiction(
        settings, {"cluster.heartbeat_interval", "cluster.fence_timeout"},
        "cluster.heartbeat_interval must be at most a third of cluster.fence_timeout");
  return check_isr_lag(cluster, settings);
}

Result<> check_feature_level_max(const ClusterConfig& cluster, const Settings& settings) {
  if (cluster.feature_level_max == 0 ||
      cluster.feature_level_max >= number_of(base::kFloorFeatureLevel))
    return {};
  const std::string floor = std::to_string(number_of(base::kFloorFeatureLevel));
  return contradiction(settings, {"cluster.feature_level_max"},
                       "cluster.feature_level_max is " + std::to_string(cluster.feature_level_max) +
                           ", but this version needs feature level " + floor + " or higher",
                       "remove the setting, or set it to " + floor +
                           " to keep a rollback to 0.11.0 possible; earlier releases cannot open "
                           "the data afterwards");
}

Result<> check_cluster(const ServerConfig& config, const Settings& settings) {
  const ClusterConfig& cluster = config.cluster;
  TRY(check_seeds(settings));
  TRY(check_cluster_times(cluster, settings));
  TRY(check_feature_level_max(cluster, settings));
  TRY(check_copies(cluster, settings));
  if (cluster.etcd_user.empty() != cluster.etcd_password.empty())
    return contradiction(
        settings, {"cluster.etcd.user", "cluster.etcd.password"},
        "cluster.etcd.user and cluster.etcd.password are required together: set both");
  if (!cluster.enabled) return {};
  if (!is_node_id(cluster.node_id))
    return contradiction(settings, {"cluster.node_id", "cluster.enabled", "cluster.seeds"},
                         "cluster.node_id must be 1 to 64 letters, digits, '_', '.' or '-'",
                         "give every node a unique name, such as node-1");
  if (!cluster.zone.empty() && !is_node_id(cluster.zone))
    return contradiction(settings, {"cluster.zone"},
                         "cluster.zone must be at most 64 letters, digits, '_', '.' or '-'",
                         "use a name such as eu-west-1a or rack-3");
  if (cluster.seeds.empty() && cluster.metadata == MetadataEngine::kRaft)
    return contradiction(settings, {"cluster.enabled", "cluster.node_id"},
                         "cluster.seeds is required in a cluster",
                         "list host:port of some nodes, this one among them");
  if (config.storage.s3_bucket.empty() && config.storage.object_store.empty())
    return contradiction(settings, {"cluster.enabled", "cluster.node_id"},
                         "a cluster needs storage that all nodes share",
                         "set storage.s3_bucket, or storage.object_store to a shared directory");
  return {};
}

}  // namespace

Result<> check_consistent(const ServerConfig& config, const Settings& settings) {
  TRY(check_tls(config.tls, "tls.", settings));
  TRY(check_tls(config.cluster.tls, "cluster.tls.", settings));
  TRY(check_tls(config.cluster.etcd_tls, "cluster.etcd.tls.", settings));
  TRY(check_storage(config.storage, settings));
  TRY(check_query(config.query, settings));
  TRY(check_sign_in(config.auth, settings));
  TRY(check_networks(settings));
  return check_cluster(config, settings);
}

}  // namespace lynxdb::config
