#include "node/cluster/cluster_instance.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "cluster/boot_time.h"
#include "cluster/rpc/rpc_log.h"
#include "node/cluster/certificate_watch.h"
#include "node/cluster/cluster_api.h"
#include "node/cluster/cluster_reports.h"
#include "node/cluster/cluster_settings.h"
#include "node/cluster/copies.h"
#include "node/cluster/membership.h"
#include "node/cluster/node_log.h"
#include "node/cluster/peers.h"
#include "node/cluster/queries.h"
#include "node/cluster/replica_recovery.h"
#include "node/cluster/shutdown_mark.h"
#include "node/cluster/slow_disk_routing.h"
#include "node/cluster/start_checks.h"
#include "node/feature_levels.h"
#include "node/foreign_data.h"
#include "node/node_context.h"
#include "node/object_access.h"
#include "node/object_store_check.h"
#include "node/start_stages.h"
#include "node/storage_options.h"
#include "node/store_monitor.h"
#include "platform/io/directory_lock.h"

namespace lynxdb::node {
namespace {

// Members stand in the order in which they are made; they go in the reverse order, after stop().
class Clustered final : public Instance {
 public:
  explicit Clustered(Log log) : log_(std::move(log)) {
    cluster::set_rpc_log(log_.at(Severity::kWarning));
  }
  ~Clustered() override {
    (void)stop();
    cluster::set_rpc_log({});
  }

  Result<> open(config::ServerConfig config, StartOptions start);

  const server::Server& http() const override { return api_->frontend().server(); }
  Result<> reload(const config::ServerConfig& config) override;
  Result<> stop() override;

 private:
  Result<> open_disk();
  Result<> open_copies(const metadata::State& state, bool accept_log_damage);
  void open_slow_disk_routing();
  Result<> verify_logs(bool accept_log_damage);
  void join();
  Result<> fitness() const;
  std::optional<storage::Trouble> trouble() const;
  void watch_peers(const std::string& version);
  bool has_lease() const { return copies_->replicas().lease_end_ms() > cluster::boot_time_ms(); }

  const NodeLog log_;
  config::ServerConfig config_;
  std::optional<io::DirectoryLock> lock_;
  const StartProgressPtr progress_ = std::make_shared<server::StartProgress>();
  std::unique_ptr<server::Listener> listener_;  // Until the API has it.
  std::unique_ptr<io::ObjectStore> objects_;
  std::unique_ptr<ObjectAccess> access_;
  std::unique_ptr<ObjectStoreCheck> objects_check_;
  std::unique_ptr<CertificateWatch> certificates_;
  std::unique_ptr<ForeignData> foreign_data_;
  std::unique_ptr<Membership> membership_;
  std::unique_ptr<Peers> peers_;
  std::unique_ptr<Copies> copies_;
  std::unique_ptr<SlowDiskRouting> slow_disks_;
  std::unique_ptr<ReplicaRecovery> recovery_;
  std::unique_ptr<Queries> queries_;
  std::unique_ptr<StoreMonitor> monitor_;
  std::unique_ptr<ClusterApi> api_;
  std::optional<LifeMark> life_;
  bool lost_power_ = false;  // Before this process started.
  bool stopped_ = false;
};

Result<> Clustered::open(config::ServerConfig config, StartOptions start) {
  TRY(check_cluster(config));
  config_ = std::move(config);
  cluster::ClusterTlsPtr tls = TRY(cluster_tls(config_));
  TRY(open_disk());
  certificates_ = std::make_unique<CertificateWatch>(config_, tls, log_);
  objects_check_ =
      std::make_unique<ObjectStoreCheck>(*objects_, objects_name(config_.storage), log_.all());
  access_->set_check(*objects_check_);
  membership_ =
      std::make_unique<Membership>(config_, std::move(tls), *objects_, *objects_check_, log_);
  const auto waits = [this](server::StartStage stage) { progress_->set(std::move(stage)); };
  waits({.waits_for = "cluster", .reason = "looking for its cluster"});
  const metadata::StatePtr state = TRY(membership_->form(start.must_stop, waits));
  certificates_->set_metadata(membership_->metadata());
  warn_of_fixed(config_, *state, log_);
  TRY(drop_segments(membership_->metadata(), start.dropped_segments, log_.all()));
  TRY(open_copies(*state, start.accept_log_damage));
  progress_->set({.waits_for = "object_store",
                  .reason = "comparing " + objects_check_->name() +
                            " with what the cluster knows; if it does not answer, this node starts "
                            "without that"});
  TRY(check_objects(*objects_, *objects_check_, membership_->metadata(), *copies_, *peers_, log_));
  foreign_data_ =
      std::make_unique<ForeignData>(*objects_, state->cluster_id, log_.problems(), log_.all());
  foreign_data_->start();
  warn_of_strangers(config_, membership_->metadata(), *state, log_);
  open_slow_disk_routing();
  join();
  watch_peers(start.version);
  recovery_->start();
  api_ = TRY(ClusterApi::start({.config = config_,
                                .objects = *objects_,
                                .membership = *membership_,
                                .peers = *peers_,
                                .copies = *copies_,
                                .salvage = recovery_->salvage(),
                                .queries = *queries_,
                                .monitor = *monitor_,
                                .certificates = *certificates_,
                                .foreign_data = *foreign_data_,
                                .log = log_},
                               std::move(start.version), std::move(start.root_key),
                               std::move(listener_)));
  objects_check_->serve();
  return {};
}

Result<> Clustered::open_disk() {
  if (config_.query.spill_dir.empty()) config_.query.spill_dir = "/tmp";
  TRY(io::posix().create_directories(config_.query.spill_dir));
  TRY(io::posix().create_directories(config_.data_dir));
  lock_ = TRY(io::DirectoryLock::acquire(config_.data_dir));
  listener_ = TRY(server::Listener::start(config_, progress_));
  progress_->set({.waits_for = "object_store", .reason = "opening the object store"});
  objects_ = TRY(open_objects(config_));
  access_ = TRY(ObjectAccess::open(config_, io::posix(), *objects_));
  return {};
}

Result<> Clustered::open_copies(const metadata::State& state, bool accept_log_damage) {
  cluster::MetadataEngine& metadata = membership_->metadata();
  peers_ = std::make_unique<Peers>(config_, metadata, *objects_, log_);
  copies_ = std::make_unique<Copies>(config_, *objects_, *membership_, *peers_, log_);
  TRY(copies_->open(state, accept_log_damage, log_stage(progress_)));
  queries_ = std::make_unique<Queries>(config_, *access_, metadata, *copies_);
  monitor_ = std::make_unique<StoreMonitor>(
      copies_->store(),
      StoreMonitor::Sources{
          .disk = [directory = config_.data_dir] { return io::disk_space(directory); },
          .objects = config_.storage.s3_bucket.empty() ? nullptr : objects_.get(),
          .objects_check = objects_check_.get(),
          .cache = access_->cache(),
          .segments = &queries_->segments(),
          .retention = &peers_->retention(),
          .problems = &log_.problems(),
          .metadata = &metadata,
          .has_metadata = [this, &metadata] { return has_lease() && !metadata.problem(); }});
  return verify_logs(accept_log_damage);
}

Result<> Clustered::verify_logs(bool accept_log_damage) {
  life_ = TRY(
      LifeMark::begin(io::posix(), config_.data_dir,
                      {.log_was_cut = accept_log_damage,
                       .is_synced = config_.storage.wal_sync_mode == config::WalSyncMode::kFsync}));
  recovery_ =
      std::make_unique<ReplicaRecovery>(config_, membership_->metadata(), *copies_, *peers_, log_);
  RestoredLogs logs = copies_->store().replicated().restored();
  if (!recovery_->checkpoints().verify(logs, life_->lost_power())) TRY(life_->doubt());
  lost_power_ = life_->lost_power();
  copies_->serve_others(logs);
  return {};
}

void Clustered::open_slow_disk_routing() {
  cluster::MetadataEngine& metadata = membership_->metadata();
  slow_disks_ = std::make_unique<SlowDiskRouting>(SlowDiskRouting::Options{
      .own_name = config_.cluster.node_id,
      .own_disk = [this] { return copies_->store().disk_health(); },
      .set_avoided =
          [this](std::set<metadata::NodeId> nodes) {
            copies_->replicas().set_slow_nodes(std::move(nodes));
          },
      .leads_metadata = [&metadata] { return metadata.leads(); },
      .voters = [&metadata] { return metadata.voters(); },
      .pass_leadership = [&metadata](std::uint64_t member) { metadata.pass_leadership(member); }});
}

void Clustered::join() {
  cluster::NodeSessionOptions session;
  session.registration.log_is_whole = life_->log_is_whole();
  session.log_epoch = life_->epoch();
  session.lost_power = lost_power_;
  session.registered = [this](metadata::NodeId node, metadata::NodeEpoch epoch) {
    // Without it the next life is in doubt for nothing.
    if (auto marked = life_->registered(epoch); !marked) log_.note(marked.error().message);
    copies_->replicas().registered(node, epoch);
  };
  session.life_ends = [this] { copies_->replicas().end_lease(); };
  session.answered = [this](std::int64_t sent_ms, metadata::Version version) {
    copies_->replicas().heartbeat_answered(sent_ms, version);
  };
  session.fitness = [this] { return fitness(); };
  membership_->join(std::move(session));
}

// An unfit node stops sending heartbeats, so that the others take over.
Result<> Clustered::fitness() const {
  // Who lost its lease because it learns nothing new of the metadata would keep others from
  // leading.
  auto problem = has_lease() ? std::nullopt : membership_->metadata().problem();
  if (problem) return *std::move(problem);
  const storage::Store& store = copies_->store();
  const bool is_hung = store.disk_health().is_hung;
  if (is_hung && slow_disks_->is_widespread()) return store.health();  // Nobody would do better.
  if (is_hung && !has_lease())
    return Error{ErrorCode::kUnavailable,
                 "the disk hangs, so this node cannot follow the metadata"};
  return store.log_health();
}

std::optional<storage::Trouble> Clustered::trouble() const {
  auto of_store = monitor_->trouble();
  return of_store ? of_store : slow_disks_->trouble();
}

void Clustered::watch_peers(const std::string& version) {
  const auto report = [this, version] {
    cluster::NodeReport own = own_report(*monitor_, copies_->replicas());
    own.trouble = trouble();
    own.disk = slow_disks_->report();
    own.lost_power = lost_power_;
    own.version = version;
    own.wants_level = peers_->wants_level();
    own.store_mark = peers_->store_mark();
    return own;
  };
  copies_->leaders().set_reporter(report);
  peers_->watch(copies_->calls(), {.report = report,
                                   .trouble = [this] { return trouble(); },
                                   .has_lease = [this] { return has_lease(); },
                                   .tell_disks =
                                       [this](const metadata::State& state, DisksByNode disks) {
                                         slow_disks_->step(state, std::move(disks));
                                       },
                                   .tell_refusals =
                                       [this](const Refusals& refusals) {
                                         copies_->prospects().set_refusals(refusals);
                                         std::set<metadata::NodeId> nodes;
                                         for (const auto& [node, why] : refusals)
                                           nodes.insert(node);
                                         membership_->set_refusing(std::move(nodes));
                                       }});
}

Result<> Clustered::reload(const config::ServerConfig& config) {
  TRY(api_->frontend().reload(config));
  certificates_->read_files();
  copies_->store().set_takeover_grace(storage_options(config).bucket.takeover_grace);
  peers_->retention().configure(config.retention, config.storage.deletion_grace);
  copies_->store().set_compaction_rate_limit(config.storage.compaction_rate_limit_mb << 20U);
  membership_->set_balances(config.cluster.rebalance_enabled);
  peers_->set_wants_level(wanted_level(config.cluster.feature_level_max));
  if (const std::string late =
          late_hold(*membership_->metadata().state(), config.cluster.feature_level_max);
      !late.empty())
    log_.warn(late);
  return {};
}

// The node stays a full member until its requests have ended and their events are flushed.
Result<> Clustered::stop() {
  if (stopped_ || membership_ == nullptr) return {};
  stopped_ = true;
  Result<> flushed;
  if (api_ != nullptr) {
    api_->flush().begin_stop();
    api_->eraser().begin_stop();
    api_->frontend().stop(config_.http.shutdown_timeout);
    flushed = api_->flush().flush_before_leaving(in_ms(config_.http.shutdown_timeout));
  }
  membership_->leave();
  certificates_->stop();
  if (peers_ != nullptr) peers_->stop();
  if (copies_ != nullptr) copies_->stop_requests();
  if (recovery_ != nullptr) recovery_->stop();
  membership_->stop_watch();
  if (monitor_ != nullptr) release_lease(copies_->store(), *objects_, log_.all());
  objects_->cancel();
  objects_check_->stop();
  if (foreign_data_ != nullptr) foreign_data_->stop();
  if (api_ != nullptr) api_->eraser().stop();
  if (api_ != nullptr) api_->flush().stop();
  if (copies_ != nullptr) copies_->stop();
  membership_->stop();
  const bool is_whole = copies_ != nullptr && copies_->are_whole();
  if (is_whole && life_) TRY(life_->end());
  return flushed;
}

}  // namespace

Result<std::unique_ptr<Instance>> start_cluster_instance(const config::ServerConfig& config,
                                                         StartOptions options, Log log) {
  auto instance = std::make_unique<Clustered>(std::move(log));
  TRY(instance->open(config, std::move(options)));
  return std::unique_ptr<Instance>(std::move(instance));
}

}  // namespace lynxdb::node
