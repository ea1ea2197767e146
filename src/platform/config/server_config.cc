#include "platform/config/server_config.h"

#include <algorithm>

#include "platform/base/machine_limits.h"
#include "platform/base/units.h"
#include "platform/config/memory_shares.h"
#include "platform/config/receiver_settings.h"
#include "platform/config/server_config_checks.h"
#include "platform/config/setting_keys.h"
#include "platform/retention/period.h"

namespace lynxdb::config {
namespace {

void read_index_retention(const Settings& settings, retention::Rules& rules) {
  for (const auto& [index, text] : settings.index_settings("retention"))
    rules.by_index[index] = retention::parse_period(text).value();
  for (const auto& [index, text] : settings.index_settings("max_size"))
    rules.bytes_by_index[index] = base::parse_size_bytes(text).value();
}

void normalise_paths(ServerConfig& config) {
  // As a shell would have done on the command line.
  const std::string home = environment("HOME");
  if (config.data_dir.starts_with("~/") && !home.empty()) config.data_dir.replace(0, 1, home);
  std::string& prefix = config.http.path_prefix;
  while (prefix.ends_with('/')) prefix.pop_back();
  if (!prefix.empty() && !prefix.starts_with('/')) prefix.insert(0, "/");
  while (config.alerts.external_url.ends_with('/')) config.alerts.external_url.pop_back();
}

// Also of a machine that does not say how much it has.
constexpr std::uint64_t kMappedBytesMin = std::uint64_t{128} << 20U;

void resolve_defaults(const Settings& settings, const Machine& machine, ServerConfig& config) {
  if (settings.find("data_dir") == nullptr) config.data_dir = machine.data_home;
  if (settings.find("auth.enabled") == nullptr)
    config.auth.enabled = settings.find("auth.mode") != nullptr;
  else
    config.auth.is_waived = !config.auth.enabled;
  if (config.auth.enabled || config.auth.is_waived) config.auth.enabled_for_new_store = false;
  if (settings.find("storage.s3_region") == nullptr && !machine.aws_region.empty())
    config.storage.s3_region = machine.aws_region;
  if (config.storage.mapped_max_bytes == 0)
    config.storage.mapped_max_bytes = std::max(machine.memory_bytes / 2, kMappedBytesMin);
  if (machine.memory_bytes > 0) config.memory_bytes = machine.memory_bytes;
  fit_to_memory(settings, config);
  if (config.query.spill_dir.empty() && !config.data_dir.empty())
    config.query.spill_dir = config.data_dir + "/tmp";

  ClusterConfig& cluster = config.cluster;
  if (const Settings::Value* port = settings.find("cluster.port"))
    cluster.listen.port = static_cast<std::uint16_t>(base::parse_size_bytes(port->text).value());
  cluster.partition_count_is_set = settings.find("cluster.partition_count") != nullptr;
  if (settings.find("cluster.enabled") == nullptr)
    cluster.enabled = !cluster.node_id.empty() || !cluster.seeds.empty();
  if (settings.find("cluster.min_isr") == nullptr && cluster.replication_factor == 1)
    cluster.min_isr = 1;
}

}  // namespace

Machine this_machine() {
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
  for (const SettingKey& key : setting_keys()) {
    const std::string value = settings.effective(key.name);
    const bool is_path = key.name.ends_with("_dir") || key.name.ends_with("_file");
    if (is_path && value.find("://") < value.find('/'))
      return Error{ErrorCode::kInvalidArgument,
                   std::string(key.name) + ": URLs are not supported here",
                   "use a local path; to keep events in a bucket, set storage.s3_bucket"};
    key.store.assign(key, value, config);
  }
  read_index_retention(settings, config.retention);
  config.retention_is_set = settings.find("retention") != nullptr;
  normalise_paths(config);
  config.alerts.receivers = TRY(read_receivers(settings));
  TRY(check_alert_urls(config.alerts, settings));
  resolve_defaults(settings, machine, config);
  TRY(check_consistent(config, settings));
  return config;
}

std::string value_in_use(std::string_view key, const Settings& settings, const Machine& machine) {
  std::string written = settings.effective(key);
  const SettingKey* const known = find_setting_key(key);
  const bool is_size = known != nullptr && known->type == KeyType::kBytes;
  const bool depends = key == "data_dir" || key == "storage.s3_region" ||
                       key == "cluster.enabled" || key == "auth.enabled";
  if (is_size ? written == "0" : !depends || settings.find(key) != nullptr) return written;
  const auto config = make_server_config(settings, machine);
  if (!config) return written;
  if (key == "data_dir") return config->data_dir;
  if (key == "storage.s3_region") return config->storage.s3_region;
  if (key == "auth.enabled") return config->auth.enabled ? "true" : "false";
  if (key == "cluster.enabled") return config->cluster.enabled ? "true" : "false";
  const auto lowered = config->lowered_sizes.find(key);
  return lowered == config->lowered_sizes.end() ? written : base::size_text(lowered->second);
}

}  // namespace lynxdb::config
