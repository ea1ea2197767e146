#include "node/cluster/survivor_recovery.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>
#include <vector>

#include "cluster/etcd/etcd_offline.h"
#include "cluster/liveness/port_probe.h"
#include "cluster/membership/waiting.h"
#include "cluster/rpc/peer_links.h"
#include "consensus/metadata/local_files.h"
#include "consensus/metadata/migration.h"
#include "node/cluster/cluster_settings.h"
#include "node/storage_options.h"
#include "node/trust/automatic_tls.h"
#include "platform/base/check.h"
#include "platform/base/clock.h"
#include "platform/base/invariants.h"
#include "platform/base/random_id.h"
#include "platform/base/runtime.h"
#include "platform/base/thread.h"
#include "storage/store/manifest/manifest_recovery.h"
#include "storage/store/manifest/ownership.h"
#include "storage/store/manifest/rollback_check.h"

namespace lynxdb::node {
namespace {

constexpr std::chrono::milliseconds kSurvivorProbeTimeout{2000};

Error no_surviving_data(const std::string& directory) {
  return Error{ErrorCode::kNotFound, directory + " holds no data of a cluster",
               "run the command on a node that kept its data_dir; if there is none, use `lynxdb "
               "cluster rebuild`"};
}

Result<> check_recoverable(const config::ServerConfig& config) {
  if (!config.cluster.enabled && objects_name(config.storage).empty())
    return Error{ErrorCode::kInvalidArgument, "no cluster or object store is configured",
                 "--config FILE names the configuration of the surviving node"};
  struct stat status{};
  if (::stat(config.data_dir.c_str(), &status) != 0) return no_surviving_data(config.data_dir);
  // The server could not open files that root wrote.
  if (::geteuid() == 0 && status.st_uid != 0)
    return Error{ErrorCode::kInvalidArgument, config.data_dir + " belongs to another user",
                 "run the command as that user, for example with `sudo -u lynxdb`"};
  return config.cluster.enabled ? check_cluster(config) : Result<>();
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
  for (const std::string& seed : seed_addresses(config)) names[seed] = seed;
  for (const auto& [id, node] : found.metadata.state.nodes) names[node.cluster_address] = node.name;
  names.erase(found.survivor.cluster_address);
  cluster::ClusterTlsPtr tls = TRY(cluster_tls(config));
  if (tls == nullptr && config.cluster.auto_tls)
    tls = offline_credentials(config, io::posix(), objects);
  cluster::PeerLinks links({.own_address = found.survivor.cluster_address, .tls = tls});
  std::vector<ProbedNode> nodes(names.size());
  std::vector<base::Thread> probes;
  for (const auto& entry : names)
    probes.emplace_back([&links, &entry, &node = nodes[probes.size()]] {
      node.name = entry.second;
      const cluster::PortState port = cluster::probe_port(entry.first, kSurvivorProbeTimeout);
      node.is_stopped = port == cluster::PortState::kRefused;
      node.is_listening = port == cluster::PortState::kListening;
      if (node.is_stopped) return;
      auto answer = links.hello(entry.first, {}, cluster::in(kSurvivorProbeTimeout));
      if (!answer) return;
      node.name = answer->node_name;
      node.answer = *std::move(answer);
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

SurvivorRecovery::SurvivorRecovery(config::ServerConfig config, io::FileSystem& files,
                                   io::ObjectStore& objects)
    : config_(std::move(config)),
      directory_(config_.data_dir),
      files_(&files),
      objects_(&objects) {}

Result<SurvivorRecovery> SurvivorRecovery::inspect(const config::ServerConfig& config) {
  return inspect_locked(config, false);
}

Result<RecoveryFindings> SurvivorRecovery::survey(const config::ServerConfig& config) {
  return TRY(inspect_locked(config, true)).found_;
}

Result<SurvivorRecovery> SurvivorRecovery::inspect_locked(const config::ServerConfig& config,
                                                          bool is_shared) {
  TRY(check_recoverable(config));
  const bool uses_etcd = config.cluster.metadata == config::MetadataEngine::kEtcd;
  auto lock = is_shared ? io::DirectoryLock::acquire_shared(config.data_dir)
                        : io::DirectoryLock::acquire(config.data_dir);
  // If only `doctor` is in the way, the lock's own advice fits.
  if (!lock && lock.error().code == ErrorCode::kConflict &&
      TRY(io::DirectoryLock::is_held(config.data_dir)))
    return Error{
        ErrorCode::kConflict, lock.error().message,
        uses_etcd ? "with etcd, lost disks need no recovery; after a rollback, stop all nodes first"
                  : "stop this node first"};
  io::DirectoryLock held = TRY(std::move(lock));
  auto objects = TRY(open_objects(config));
  SurvivorRecovery recovery = TRY(inspect(config, io::posix(), *objects));
  if (config.cluster.enabled)
    recovery.found_.nodes = TRY(probe_other_nodes(config, *objects, recovery.found_));
  recovery.lock_ = std::move(held);
  recovery.opened_objects_ = std::move(objects);
  return recovery;
}

Result<SurvivorRecovery> SurvivorRecovery::inspect(const config::ServerConfig& config,
                                                   io::FileSystem& files,
                                                   io::ObjectStore& objects) {
  SurvivorRecovery recovery(config, files, objects);
  RecoveryFindings& found = recovery.found_;
  if (config.cluster.metadata == config::MetadataEngine::kEtcd)
    found.engine = RecoveredEngine::kEtcd;
  TRY(config.cluster.enabled ? recovery.read_node(config) : recovery.read_single_server());
  for (const auto& [id, offsets] : found.wal.partitions)
    found.survivor.log_starts[id] = offsets.begin;
  TRY(recovery.read_object_store());
  return recovery;
}

Result<> SurvivorRecovery::read_node(const config::ServerConfig& config) {
  const auto member =
      cluster::open_member_files(*files_, directory_, cluster::MemberAccess::kReadOnly);
  if (!member && !is_damaged_or_missing(member.error())) return member.error();
  const cluster::MemberFiles* const log = member ? &*member : nullptr;
  auto identity = cluster::read_identity(*files_, directory_);
  if (!identity && !is_damaged_or_missing(identity.error())) return identity.error();
  cluster::Identity& own = found_.survivor.identity;
  own = identity ? *identity : cluster::Identity{config.cluster.node_id, base::random_number(), {}};
  if (own.node_name != config.cluster.node_id)
    return Error{ErrorCode::kConflict, directory_ + " belongs to node '" + own.node_name + "'",
                 "use the configuration of that node"};
  if (own.cluster_id.empty() && log != nullptr)
    own.cluster_id = TRY(cluster::replay_member_log(*log)).cluster_id;
  found_.wal = TRY(storage::read_wal_extents(*files_, directory_ + "/wal"));
  // An emptied node learns the cluster's id from the others, but has nothing to recover it from.
  const bool is_emptied = found_.engine == RecoveredEngine::kRaft &&
                          (log == nullptr || log->opened.is_empty) && found_.wal.partitions.empty();
  if (own.cluster_id.empty() || is_emptied) return no_surviving_data(directory_);

  const auto manifest = TRY(manifest_of_cluster(*objects_, own.cluster_id));
  if (found_.engine == RecoveredEngine::kEtcd) {
    const auto stored =
        TRY(cluster::read_etcd_state(etcd_metadata_options(config), own.cluster_id));
    etcd_head_ = stored.head;
    found_.metadata.state = *stored.state;
    TRY(compare_with_bucket(*stored.state, manifest));
  } else {
    found_.metadata = TRY(cluster::surviving_metadata(log, manifest ? &*manifest : nullptr));
  }
  if (log != nullptr) {
    TRY(compare_with_bucket(TRY(cluster::replay_member_log(*log)), manifest));
    found_.member = log->id;
    found_.last = log->last;
    found_.members = log->members;
    found_.log_was_cut = log->opened.was_cut;
  }
  const auto* const entry = metadata::find_node(found_.metadata.state, own.node_name);
  found_.survivor.cluster_address = entry ? entry->cluster_address : cluster_address(config).text;
  found_.survivor.roles = node_roles(config);
  found_.is_seed = std::ranges::contains(seed_addresses(config), found_.survivor.cluster_address);
  return {};
}

Result<> SurvivorRecovery::read_single_server() {
  found_.engine = RecoveredEngine::kSingleServer;
  const auto loaded = metadata::load_metadata(*files_, directory_ + "/meta");
  if (!loaded && loaded.error().code != ErrorCode::kNotFound) return loaded.error();
  if (!loaded || loaded->state.cluster_id.empty()) return no_surviving_data(directory_);
  const metadata::State& state = loaded->state;
  found_.metadata.state = state;
  found_.survivor.identity.cluster_id = state.cluster_id;
  found_.survivor.identity.node_name = storage_options(config_).bucket.lease_holder;
  found_.wal = TRY(storage::read_wal_extents(*files_, directory_ + "/wal"));
  return compare_with_bucket(state, TRY(manifest_of_cluster(*objects_, state.cluster_id)));
}

Result<> SurvivorRecovery::compare_with_bucket(const metadata::State& logged,
                                               const std::optional<metadata::State>& manifest) {
  if (logged.cluster_id.empty()) return {};
  const storage::BucketHistory history = TRY(storage::read_history(*objects_, logged.cluster_id));
  found_.is_rolled_back = !storage::check_descends(history, logged);
  if (!found_.is_rolled_back || !manifest) return {};
  // If a crash came between the newest link and its manifest, the log may know more.
  const auto& links = history.lineage.links;
  if (!links.empty() && manifest->version < std::min(links.back().version, logged.version + 1) &&
      storage::continues_manifest(logged, *manifest))
    return {};
  found_.metadata = TRY(cluster::adopt_manifest(logged, *manifest));
  found_.knows_divergence =
      TRY(storage::lineage_of(logged)).standing == storage::Standing::kDiverged;
  found_.has_diverged = TRY(storage::lineage_of(logged)).standing != storage::Standing::kOwner;
  found_.given_up_events = 0;
  // The logs of the other nodes may begin as late as this copy has flushed.
  found_.metadata.state.partitions.edit_all(
      [&](metadata::PartitionId id, metadata::PartitionState& partition) {
        const metadata::Offset own = logged.partitions.at(id).flushed_offset;
        if (!found_.has_diverged || own <= partition.flushed_offset) return;
        found_.given_up_events += own - partition.flushed_offset;
        partition.retired_rows += own - partition.flushed_offset;
        partition.flushed_offset = own;
      });
  // These offsets change without a command, so the state machine does not check them.
  if (base::checks_invariants()) {
    LYNXDB_CHECK(metadata::find_fault(found_.metadata.state).empty());
    for (const auto& [id, partition] : manifest->partitions)
      LYNXDB_CHECK(found_.metadata.state.partitions.at(id).flushed_offset >=
                   partition.flushed_offset);
  }
  return {};
}

Result<> SurvivorRecovery::check_no_copy_runs() {
  const std::string& cluster_id = found_.survivor.identity.cluster_id;
  const auto last_renewal_ns = [&]() -> Result<std::int64_t> {
    storage::Owners owners = TRY(storage::read_owners(*objects_));
    std::int64_t last_ns = 0;
    for (const io::ObjectInfo& lease : owners[cluster_id].leases) {
      const auto holds_it = [&](const ProbedNode& node) {
        return node.is_listening && storage::lease_key(cluster_id, node.name) == lease.key;
      };
      if (std::ranges::none_of(found_.nodes, holds_it))
        last_ns = std::max(last_ns, lease.modified_ns);
    }
    return last_ns;
  };
  const std::int64_t before_ns = TRY(last_renewal_ns());
  const std::chrono::nanoseconds age(TRY(storage::object_store_time_ns(*objects_)) - before_ns);
  // A live node may be late with a renewal, or have to repeat it.
  const std::chrono::nanoseconds watch = 2 * storage::kLeaseRenewal;
  for (const auto until = base::steady_now() + std::min(watch, watch - age);
       base::steady_now() < until;) {
    base::sleep_for(std::chrono::seconds(1));
    if (TRY(last_renewal_ns()) > before_ns)
      return Error{ErrorCode::kConflict, "a copy of this cluster is using the object store",
                   "stop all of its nodes; if this is a clone, use `lynxdb restore` with another "
                   "object store instead"};
  }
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

Result<> SurvivorRecovery::carry_out() {
  metadata::State state =
      TRY(metadata::raised_to_floor(found_.metadata.state, base::real_clock().wall_ns()));
  state = TRY(storage::with_new_lineage(*objects_, std::move(state)));
  if (found_.engine != RecoveredEngine::kRaft) {
    state = cluster::state_after_rollback(std::move(state), found_.survivor);
    if (const std::string fault = metadata::find_fault(state); !fault.empty())
      return Error{ErrorCode::kCorruption, "the recovered metadata is inconsistent: " + fault};
    if (found_.engine == RecoveredEngine::kEtcd)
      return cluster::replace_etcd_state(etcd_metadata_options(config_), etcd_head_, state);
    // The next start brings the second copy up to date.
    return metadata::write_snapshot(*files_, directory_ + "/meta", state);
  }
  // The mark comes first, so that the old group is fenced before the new one exists.
  const cluster::Identity& own = found_.survivor.identity;
  const cluster::Generation generation =
      std::max(found_.mark.generation, cluster::generation_of(found_.last)) + 1;
  TRY(storage::put_recovery_mark(*objects_, own.cluster_id, {generation, own.node_name}));
  return cluster::force_group(*files_, directory_, state, found_.survivor, generation);
}

}  // namespace lynxdb::node
