#include "node/repair/stopped_node.h"

#include <algorithm>
#include <array>
#include <chrono>

#include "cluster/liveness/port_probe.h"
#include "consensus/metadata/local_files.h"
#include "node/cluster/cluster_settings.h"
#include "node/cluster/survivor_recovery.h"
#include "node/storage_options.h"

namespace lynxdb::node {
namespace {

bool holds_files(const std::string& directory) {
  const auto names = io::posix().list(directory);
  return names && !names->empty();
}

// Of one copy of a single server's metadata; "" if it is usable.
Result<std::string> metadata_copy_damage(const std::string& directory) {
  const auto loaded = metadata::load_metadata(io::posix(), directory);
  if (loaded && !loaded->state.cluster_id.empty()) return std::string();
  if (loaded || loaded.error().code == ErrorCode::kNotFound) return directory + " is lost";
  if (loaded.error().code != ErrorCode::kCorruption) return loaded.error();
  return loaded.error().message;
}

std::vector<ProbedNode> probe_seed_ports(const config::ServerConfig& config) {
  std::vector<ProbedNode> seeds;
  const std::string own = cluster_address(config).text;
  for (const std::string& address : seed_addresses(config)) {
    if (address == own) continue;
    const cluster::PortState port = cluster::probe_port(address, std::chrono::seconds(1));
    seeds.push_back({.name = address,
                     .is_stopped = port == cluster::PortState::kRefused,
                     .is_listening = port == cluster::PortState::kListening});
  }
  return seeds;
}

// A cluster node that lacks a file fetches its events by itself.
std::string log_damage_of(const storage::WalExtents& log, const StoppedNode& node) {
  return log.damage.empty() && !node.is_in_cluster ? log.missing : log.damage;
}

Result<> inspect_node_data(const config::ServerConfig& config, StoppedNode& node) {
  node.refusal = TRY(read_refusal(io::posix(), config.data_dir));
  std::string damage;
  if (!node.is_in_cluster) damage = TRY(metadata_copy_damage(config.data_dir + "/meta"));
  if (!damage.empty()) {
    const std::string of_copy = TRY(metadata_copy_damage(config.data_dir + "/meta/copy"));
    if (!of_copy.empty()) node.metadata_damage = damage;
  }
  if (!damage.empty() || objects_name(config.storage).empty()) {
    const auto log = TRY(storage::read_wal_extents(io::posix(), config.data_dir + "/wal"));
    node.log_damage = log_damage_of(log, node);
    return {};
  }
  const auto recovery = SurvivorRecovery::survey(config);
  if (!recovery && recovery.error().code != ErrorCode::kNotFound) return recovery.error();
  node.has_data = recovery.has_value();
  if (!recovery) return {};
  node.recovery = *recovery;
  node.log_damage = log_damage_of(node.recovery->wal, node);
  node.peers = node.recovery->nodes;
  return {};
}

}  // namespace

bool has_node_data(const std::string& directory) {
  // A first start that failed leaves only an empty state in meta/.
  const auto loaded = metadata::load_metadata(io::posix(), directory + "/meta");
  if (loaded ? !loaded->state.cluster_id.empty() : loaded.error().code != ErrorCode::kNotFound)
    return true;
  return std::ranges::any_of(std::array{"/wal", "/raft"},
                             [&](const char* name) { return holds_files(directory + name); });
}

Result<StoppedNode> inspect_stopped_node(const config::ServerConfig& config) {
  // A directory that cannot be read must not pass for an empty one.
  if (const auto names = io::posix().list(config.data_dir);
      !names && names.error().code != ErrorCode::kNotFound)
    return Error{ErrorCode::kIo, names.error().message, "run this as the server's user"};
  StoppedNode node;
  node.is_in_cluster = config.cluster.enabled;
  node.uses_raft = node.is_in_cluster && config.cluster.metadata != config::MetadataEngine::kEtcd;
  node.has_data = has_node_data(config.data_dir);
  if (node.has_data) TRY(inspect_node_data(config, node));
  if (node.has_data && node.metadata_damage.empty()) return node;
  if (node.is_in_cluster) node.peers = probe_seed_ports(config);
  if (const auto objects = TRY(open_objects(config))) {
    node.is_rebuild_ordered = TRY(storage::read_order(*objects)).has_value();
    node.sources = TRY(rebuild_sources(*objects));
  }
  return node;
}

}  // namespace lynxdb::node
