#include "node/cluster/cluster_node.h"

#include <cstdint>
#include <set>
#include <utility>

#include "cluster/boot_time.h"
#include "node/cluster/cluster_reports.h"
#include "node/cluster/fault_tolerance.h"
#include "node/feature_levels.h"
#include "node/node_context.h"
#include "node/storage_options.h"
#include "platform/base/check.h"
#include "platform/base/invariants.h"

namespace lynxdb::node {

ClusterNode::ClusterNode(config::ServerConfig config, Environment environment,
                         io::ObjectStore& objects, Log log)
    : config_(std::move(config)),
      environment_(std::move(environment)),
      objects_(objects),
      log_(std::move(log)) {}

Result<> ClusterNode::start(cluster::ClusterTlsPtr tls, const StartOptions& options,
                            const StartProgressPtr& progress) {
  LYNXDB_CHECK(membership_ == nullptr && !stopped_);
  access_ = TRY(ObjectAccess::open(config_, environment_.files, objects_, environment_.disk_space));
  certificates_ = std::make_unique<CertificateWatch>(config_, tls, log_);
  objects_check_ =
      std::make_unique<ObjectStoreCheck>(objects_, objects_name(config_.storage), log_.all());
  access_->set_check(*objects_check_);
  if (tls != nullptr && tls->is_automatic()) {
    progress->set({.waits_for = "object_store", .reason = "reading the certificates of the nodes"});
    automatic_tls_ = TRY(AutomaticTls::start(config_, environment_.files, objects_, tls, log_));
  }
  membership_ = std::make_unique<Membership>(config_, environment_, std::move(tls),
                                             automatic_tls_.get(), objects_, *objects_check_, log_);
  const auto waits = [&progress](server::StartStage stage) { progress->set(std::move(stage)); };
  waits({.waits_for = "cluster", .reason = "looking for its cluster"});
  const metadata::StatePtr state = TRY(membership_->form(options.must_stop, waits));
  is_formed_ = true;
  certificates_->set_metadata(membership_->metadata());
  warn_of_fixed(config_, *state, log_);
  TRY(drop_segments(membership_->metadata(), objects_, options.dropped_segments, log_.all()));
  TRY(open_copies(*state, options.accept_log_damage, progress));
  progress->set({.waits_for = "object_store",
                 .reason = "comparing " + objects_check_->name() +
                           " with what the cluster knows; if it does not answer, this node starts "
                           "without that"});
  history_check_ = std::make_unique<HistoryCheck>(objects_, membership_->metadata(), *copies_);
  TRY(history_check_->begin(*objects_check_, *peers_, log_));
  waits({.waits_for = "cluster", .reason = "joining its cluster"});
  foreign_data_ =
      std::make_unique<ForeignData>(objects_, state->cluster_id, log_.problems(), log_.all());
  foreign_data_->start();
  lifecycle_watch_.emplace(objects_, log_.problems(), log_.all());
  warn_of_strangers(config_, membership_->metadata(), *state, log_);
  open_slow_disk_routing();
  watch_links();
  join();
  if (automatic_tls_ != nullptr) automatic_tls_->set_lease_check([this] { return has_lease(); });
  watch_peers(options.version);
  queries_->cluster_reader().set_outage([this] { return outage(); });
  recovery_->start();
  api_ = std::make_unique<ClusterApi>(ClusterApi::Node{.config = config_,
                                                       .objects = objects_,
                                                       .membership = *membership_,
                                                       .peers = *peers_,
                                                       .copies = *copies_,
                                                       .salvage = recovery_->salvage(),
                                                       .queries = *queries_,
                                                       .monitor = *monitor_,
                                                       .certificates = *certificates_,
                                                       .links = *links_,
                                                       .foreign_data = *foreign_data_,
                                                       .log = log_});
  return {};
}

void ClusterNode::serve(cluster::LeaderService::Inquire receive) {
  LYNXDB_CHECK(api_ != nullptr && !is_serving_);
  api_->answer_messages(std::move(receive));
  objects_check_->serve();
  is_serving_ = true;
}

bool ClusterNode::has_lease() const {
  return copies_->replicas().lease_end_ms() > cluster::boot_time_ms();
}

Result<> ClusterNode::open_copies(const metadata::State& state, bool accept_log_damage,
                                  const StartProgressPtr& progress) {
  cluster::MetadataEngine& metadata = membership_->metadata();
  peers_ = std::make_unique<Peers>(config_, environment_.files, metadata, objects_, log_);
  copies_ = std::make_unique<Copies>(config_, environment_, objects_, *membership_, *peers_, log_);
  TRY(copies_->open(state, accept_log_damage, log_stage(progress)));
  queries_ = std::make_unique<Queries>(config_, *access_, metadata, *copies_);
  monitor_ = std::make_unique<StoreMonitor>(
      copies_->store(),
      StoreMonitor::Sources{
          .disk = std::bind_front(environment_.disk_space, config_.data_dir),
          .objects = config_.storage.s3_bucket.empty() ? nullptr : &objects_,
          .objects_check = objects_check_.get(),
          .cache = access_->cache(),
          .segments = &queries_->segments(),
          .retention = &peers_->retention(),
          .problems = &log_.problems(),
          .metadata = &metadata,
          .has_metadata = [this, &metadata] { return has_lease() && !metadata.problem(); }});
  return verify_logs(accept_log_damage);
}

Result<> ClusterNode::verify_logs(bool accept_log_damage) {
  life_ = TRY(
      LifeMark::begin(environment_.files, config_.data_dir, {.log_was_cut = accept_log_damage}));
  const auto flush = [this]() -> Result<metadata::StatePtr> {
    if (!is_serving_) return Error{ErrorCode::kUnavailable, "this node is starting", "wait"};
    return api_->flush().flush(/*mirrors=*/false, std::chrono::seconds(30));
  };
  recovery_ =
      std::make_unique<ReplicaRecovery>(config_, environment_.files, membership_->metadata(),
                                        *copies_, *peers_, queries_->segments(), flush, log_);
  RestoredLogs logs = copies_->store().replicated().restored();
  // With fsync, checkpoints cover only what is synced, which no power cut takes.
  const bool may_be_short =
      life_->lost_power() && config_.storage.wal_sync_mode != config::WalSyncMode::kFsync;
  if (!copies_->checkpoints().verify(logs, may_be_short) ||
      copies_->store().replicated().had_lost_files())
    TRY(life_->doubt());
  lost_power_ = life_->lost_power();
  copies_->serve_others(logs);
  return {};
}

void ClusterNode::open_slow_disk_routing() {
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

void ClusterNode::watch_links() {
  links_ = std::make_unique<cluster::LinkWatch>(
      membership_->metadata(),
      cluster::LinkWatchOptions{
          .own_name = config_.cluster.node_id,
          .tls = membership_->tls(),
          .network = &environment_.network,
          .has_lease = [this] { return has_lease(); },
          .is_fit = [this] { return copies_->store().log_health().has_value(); },
          .log = log_.at(Severity::kWarning)});
  copies_->leaders().set_probe_handler(
      std::bind_front(&cluster::LinkWatch::reply_to, links_.get()));
  links_check_ =
      log_.problems().add_scoped(std::bind_front(&cluster::LinkWatch::check, links_.get()));
}

std::optional<std::string> ClusterNode::outage() const {
  if (const Result<> linked = links_->fitness(); !linked) return linked.error().message;
  const cluster::MetadataEngine& metadata = membership_->metadata();
  return lasting_outage(*metadata.state(), peers_->reports().contacts(), !metadata.problem());
}

void ClusterNode::join() {
  cluster::NodeSessionOptions session;
  session.registration.log_is_whole = life_->log_is_whole();
  session.log_epoch = life_->epoch();
  session.requested_epoch = life_->requested_epoch();
  session.requesting = [this](metadata::NodeEpoch epoch) {
    if (auto marked = life_->requesting(epoch); !marked) log_.note(marked.error().message);
  };
  session.lost_power = lost_power_;
  session.registered = [this, last = std::pair<metadata::NodeId, metadata::NodeEpoch>()](
                           metadata::NodeId node, metadata::NodeEpoch epoch) mutable {
    // Fencing relies on a running node's epoch never going back.
    if (base::checks_invariants()) LYNXDB_CHECK(node != last.first || epoch >= last.second);
    last = {node, epoch};
    // Without it the next life is in doubt for nothing.
    if (auto marked = life_->registered(epoch); !marked) log_.note(marked.error().message);
    copies_->replicas().registered(node, epoch);
  };
  session.life_ends = [this] { copies_->replicas().end_lease(); };
  session.answered = [this](std::int64_t sent_ms, metadata::Version version) {
    copies_->replicas().heartbeat_answered(sent_ms, version);
  };
  session.fitness = [this] {
    const Result<> checked = history_check_->finish();
    if (history_check_->is_refused()) log_.end(checked.error());
    return checked ? fitness() : checked;
  };
  membership_->join(std::move(session), [this] { return links_->status().badly_linked; });
}

// An unfit node stops sending heartbeats, so that the others take over.
Result<> ClusterNode::fitness() const {
  TRY(links_->fitness());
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

std::optional<storage::Trouble> ClusterNode::trouble() const {
  auto of_store = monitor_->trouble();
  return of_store ? of_store : slow_disks_->trouble();
}

void ClusterNode::watch_peers(const std::string& version) {
  const auto report = [this, version] {
    cluster::NodeReport own = own_report(*monitor_, copies_->replicas());
    own.trouble = trouble();
    own.disk = slow_disks_->report();
    // A kill seldom tears a write, so a torn end may be damage to acknowledged events.
    own.end_in_doubt = lost_power_ || copies_->store().replicated().had_torn_end();
    own.version = version;
    own.wants_level = peers_->wants_level();
    own.store_mark = peers_->store_mark();
    return own;
  };
  copies_->leaders().set_reporter(report);
  ClusterReports::Options watched;
  watched.own = report;
  watched.trouble = [this] { return trouble(); };
  watched.has_lease = [this] { return has_lease(); };
  watched.tell_disks = [this](const metadata::State& state, DisksByNode disks) {
    slow_disks_->step(state, std::move(disks));
  };
  watched.tell_refusals = [this](const Refusals& refusals) {
    copies_->prospects().set_refusals(refusals);
    std::set<metadata::NodeId> nodes;
    for (const auto& [node, why] : refusals) nodes.insert(node);
    copies_->set_refusing(nodes);
    membership_->set_refusing(std::move(nodes));
  };
  peers_->watch(copies_->calls(), std::move(watched));
  // Only now are there contacts to report.
  copies_->leaders().set_reporter([this, report] {
    cluster::NodeReport own = report();
    for (const auto& [node, contact] : peers_->reports().contacts())
      if (contact.is_unreached()) own.unreached_nodes.insert(node);
    return own;
  });
}

void ClusterNode::reload(const config::ServerConfig& config) {
  certificates_->read_files();
  copies_->store().set_takeover_grace(storage_options(config).bucket.takeover_grace);
  peers_->retention().configure(config.retention, config.storage.deletion_grace,
                                config.retention_is_set);
  copies_->store().set_compaction_rate_limit(config.storage.compaction_rate_limit_mb << 20U);
  membership_->set_balances(config.cluster.rebalance_enabled);
  peers_->set_wants_level(wanted_level(config.cluster.feature_level_max));
}

// The node stays a full member until its requests have ended and their events are flushed.
Result<> ClusterNode::stop(const std::function<void()>& end_requests) {
  if (stopped_ || membership_ == nullptr) return {};
  stopped_ = true;
  Result<> flushed;
  if (is_serving_) {
    api_->flush().begin_stop();
    api_->eraser().begin_stop();
    end_requests();
    flushed = api_->flush().flush_before_leaving(in_ms(config_.http.shutdown_timeout));
  }
  membership_->leave();
  if (links_ != nullptr) links_->stop();
  certificates_->stop();
  if (automatic_tls_ != nullptr) automatic_tls_->stop();
  if (peers_ != nullptr) peers_->stop();
  if (copies_ != nullptr) copies_->stop_requests();
  if (recovery_ != nullptr) recovery_->stop();
  membership_->stop_watch();
  // A clone shares its lease with the original.
  const bool may_be_clone = history_check_ != nullptr && history_check_->is_refused();
  if (monitor_ != nullptr && !may_be_clone) release_lease(copies_->store(), objects_, log_.all());
  objects_.cancel();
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

}  // namespace lynxdb::node
