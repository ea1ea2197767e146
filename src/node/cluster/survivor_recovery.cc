#include "node/cluster/survivor_recovery.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <list>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "cluster/liveness/port_probe.h"
#include "cluster/membership/waiting.h"
#include "cluster/rpc/peer_links.h"
#include "node/cluster/cluster_settings.h"
#include "node/storage_options.h"
#include "node/trust/automatic_tls.h"
#include "platform/base/random_id.h"
#include "platform/base/thread.h"
#include "storage/store/manifest/manifest.h"
#include "storage/store/manifest/manifest_recovery.h"
#include "storage/store/manifest/ownership.h"

namespace lynxdb::node {
namespace {

constexpr std::chrono::milliseconds kSurvivorProbeTimeout{2000};

Error no_surviving_data(const std::string& directory) {
  return Error{ErrorCode::kNotFound, directory + " holds no data of a cluster",
               "run the command on a node that kept its data_dir; if there is none, use `lynxdb "
               "cluster rebuild`"};
}

Result<> check_recoverable(const config::ServerConfig& config) {
  if (!config.cluster.enabled)
    return Error{ErrorCode::kInvalidArgument, "no cluster is configured",
                 "--config FILE names the configuration of the surviving node"};
  if (config.cluster.metadata == config::MetadataEngine::kEtcd)
    return Error{ErrorCode::kInvalidArgument,
                 "the metadata is in etcd, so lost disks need no recovery",
                 "start the lost nodes under their old names, with an empty data_dir"};
  struct stat status{};
  if (::stat(config.data_dir.c_str(), &status) != 0) return no_surviving_data(config.data_dir);
  // The server could not open files that root wrote.
  if (::geteuid() == 0 && status.st_uid != 0)
    return Error{ErrorCode::kInvalidArgument, config.data_dir + " belongs to another user",
                 "run the command as that user, for example with `sudo -u lynxdb`"};
  return check_cluster(config);
}

bool is_damaged_or_missing(const Error& error) {
  return error.code == ErrorCode::kCorruption || error.code == ErrorCode::kNotFound;
}

Result<std::optional<metadata::State>> manifest_of_cluster(io::ObjectStore& objects,
                                                           const std::string& cluster_id) {
  auto manifests = TRY(storage::recover_manifests(objects, cluster_id));
  if (manifests.empty()) return std::optional<metadata::State>();
  return std::move(manifests.front().state);
}

Result<std::vector<ProbedNode>> probe_other_nodes(const config::ServerConfig& config,
                                                  io::ObjectStore& objects,
                                                  const RecoveryFindings& found) {
  std::map<std::string, std::string> names;  // By address.
  for (const config::Address& seed : config.cluster.seeds)
    names[config::address_text(seed)] = config::address_text(seed);
  for (const auto& [id, node] : found.metadata.state.nodes) names[node.cluster_address] = node.name;
  names.erase(found.survivor.cluster_address);
  std::vector<cluster::ClusterTlsPtr> credentials;
  credentials.push_back(TRY(cluster_tls(config)));
  if (credentials.front() == nullptr && config.cluster.auto_tls)
    credentials = offline_credentials(config, io::posix(), objects);
  std::list<cluster::PeerLinks> links;
  for (const cluster::ClusterTlsPtr& tls : credentials)
    links.emplace_back(
        cluster::PeerLinksOptions{.own_address = found.survivor.cluster_address, .tls = tls});
  std::vector<ProbedNode> nodes(names.size());
  std::vector<base::Thread> probes;
  for (const auto& entry : names)
    probes.emplace_back([&links, &entry, &node = nodes[probes.size()]] {
      node.name = entry.second;
      const cluster::PortState port = cluster::probe_port(entry.first, kSurvivorProbeTimeout);
      node.is_stopped = port == cluster::PortState::kRefused;
      node.is_listening = port == cluster::PortState::kListening;
      if (node.is_stopped) return;
      for (cluster::PeerLinks& link : links) {
        auto answer = link.hello(entry.first, {}, cluster::in(kSurvivorProbeTimeout));
        if (!answer) continue;
        node.name = answer->node_name;
        node.answer = *std::move(answer);
        return;
      }
    });
  for (base::Thread& probe : probes) probe.join();
  // A node may have both a seed's address and its registered one.
  std::ranges::sort(nodes, {},
                    [](const ProbedNode& node) { return std::pair(node.name, !node.answer); });
  const auto repeated = std::ranges::unique(nodes, {}, &ProbedNode::name);
  nodes.erase(repeated.begin(), repeated.end());
  return nodes;
}

}  // namespace

SurvivorRecovery::SurvivorRecovery(std::string directory, io::DirectoryLock lock)
    : directory_(std::move(directory)), lock_(std::move(lock)) {}

Result<SurvivorRecovery> SurvivorRecovery::inspect(const config::ServerConfig& config) {
  TRY(check_recoverable(config));
  auto lock = io::DirectoryLock::acquire(config.data_dir);
  if (!lock && lock.error().code == ErrorCode::kConflict)
    return Error{ErrorCode::kConflict, lock.error().message, "stop this node first"};
  SurvivorRecovery recovery(config.data_dir, TRY(std::move(lock)));
  recovery.objects_ = TRY(open_objects(config));
  TRY(recovery.read_node(config));
  TRY(recovery.read_object_store());
  recovery.found_.nodes = TRY(probe_other_nodes(config, *recovery.objects_, recovery.found_));
  return recovery;
}

Result<> SurvivorRecovery::read_node(const config::ServerConfig& config) {
  const auto member =
      cluster::open_member_files(io::posix(), directory_, cluster::MemberAccess::kReadOnly);
  if (!member && !is_damaged_or_missing(member.error())) return member.error();
  const cluster::MemberFiles* const log = member ? &*member : nullptr;
  auto identity = cluster::read_identity(io::posix(), directory_);
  if (!identity && !is_damaged_or_missing(identity.error())) return identity.error();
  cluster::Identity& own = found_.survivor.identity;
  own = identity ? *identity : cluster::Identity{config.cluster.node_id, base::random_number(), {}};
  if (own.node_name != config.cluster.node_id)
    return Error{ErrorCode::kConflict, directory_ + " belongs to node '" + own.node_name + "'",
                 "use the configuration of that node"};
  if (own.cluster_id.empty() && log != nullptr)
    own.cluster_id = TRY(cluster::replay_member_log(*log)).cluster_id;
  found_.wal = TRY(storage::read_wal_extents(io::posix(), directory_ + "/wal"));
  // An emptied node learns the cluster's id from the others, but has nothing to recover it from.
  const bool is_emptied = (log == nullptr || log->opened.is_empty) && found_.wal.partitions.empty();
  if (own.cluster_id.empty() || is_emptied) return no_surviving_data(directory_);

  const auto manifest = TRY(manifest_of_cluster(*objects_, own.cluster_id));
  found_.metadata = TRY(cluster::surviving_metadata(log, manifest ? &*manifest : nullptr));
  if (log != nullptr) {
    found_.member = log->id;
    found_.last = log->last;
    found_.members = log->members;
    found_.log_was_cut = log->opened.was_cut;
  }
  const auto* const entry = metadata::find_node(found_.metadata.state, own.node_name);
  found_.survivor.cluster_address = entry ? entry->cluster_address : cluster_address(config).text;
  found_.survivor.roles = node_roles(config);
  for (const auto& [id, offsets] : found_.wal.partitions)
    found_.survivor.log_starts[id] = offsets.begin;
  found_.is_seed = std::ranges::any_of(config.cluster.seeds, [this](const config::Address& seed) {
    return config::address_text(seed) == found_.survivor.cluster_address;
  });
  return {};
}

Result<> SurvivorRecovery::read_object_store() {
  const std::string& cluster_id = found_.survivor.identity.cluster_id;
  found_.mark = TRY(storage::read_recovery_mark(*objects_, cluster_id));
  const storage::Ownership owner = TRY(storage::read_owners(*objects_))[cluster_id];
  found_.successor = owner.successor;
  const std::int64_t now_ns = TRY(storage::object_store_time_ns(*objects_));
  found_.lease_holders = TRY(storage::lease_holders(*objects_, owner, now_ns));
  return {};
}

// The mark comes first, so that the old group is fenced before the new one exists.
Result<> SurvivorRecovery::carry_out() {
  const cluster::Identity& own = found_.survivor.identity;
  const cluster::Generation generation =
      std::max(found_.mark.generation, cluster::generation_of(found_.last)) + 1;
  TRY(storage::put_recovery_mark(*objects_, own.cluster_id, {generation, own.node_name}));
  return cluster::force_group(io::posix(), directory_, found_.metadata.state, found_.survivor,
                              generation);
}

}  // namespace lynxdb::node
