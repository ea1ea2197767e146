#include "node/cluster/membership.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "cluster/etcd/etcd_metadata.h"
#include "cluster/membership/raft_metadata.h"
#include "cluster/membership/waiting.h"
#include "node/cluster/cluster_settings.h"
#include "node/cluster/migration.h"
#include "node/storage_options.h"
#include "node/trust/automatic_tls.h"
#include "platform/base/check.h"
#include "platform/base/runtime.h"
#include "storage/store/manifest/lineage.h"
#include "storage/store/manifest/manifest.h"
#include "storage/store/manifest/recovery_mark.h"

namespace lynxdb::node {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// A node that cannot form its cluster says so that often.
constexpr seconds kFormingReport{5};
constexpr milliseconds kFormingLook{500};  // Whether it must stop.
constexpr milliseconds kAdmissionLook{10};
constexpr milliseconds kHandOverTimeout{3000};

// A node must be able to start while the store is down, which `check` reports.
cluster::RaftMetadataOptions raft_options_with_store(const config::ServerConfig& config,
                                                     io::ObjectStore& objects,
                                                     const ObjectStoreCheck& check) {
  cluster::RaftMetadataOptions options = raft_metadata_options(config);
  options.stored_generation = [&objects, &check](const std::string& id) -> cluster::Generation {
    if (check.await_answer()) return 0;
    const auto mark = storage::read_recovery_mark(objects, id);
    return mark ? mark->generation : 0;
  };
  options.stored_version = [&objects, &check](const std::string& id) -> metadata::Version {
    if (check.await_answer()) return 0;
    const auto manifests = storage::list_manifests(objects);
    if (!manifests) return 0;
    const auto own = std::ranges::find(*manifests, id, &storage::ManifestInfo::cluster_id);
    const metadata::Version published = own == manifests->end() ? 0 : own->version;
    // An election that lost the newest link would make the cluster look rolled back.
    const auto lineage = storage::read_lineage(objects, id);
    if (!lineage || lineage->links.empty()) return published;
    return std::max(published, lineage->links.back().version);
  };
  return options;
}

}  // namespace

template <typename Engine, typename Options>
Result<> Membership::start(Options options) {
  options.tls = tls_;
  options.founding = [this](metadata::CreateCluster create) -> Result<metadata::Command> {
    founds_ = true;
    metadata::Command command = TRY(storage::founding_command(objects_, std::move(create)));
    if (automatic_tls_ != nullptr)
      TRY(automatic_tls_->prepare_founding(metadata::cluster_id_of(command)));
    return command;
  };
  options.log = log_.all();
  options.failed = [this](const Error& error) { log_.end(error); };
  log_.note(fmt::format("node '{}', cluster port {}, known to others as {}", options.node_name,
                        options.listen, options.advertise));
  metadata_ = TRY(Engine::start(environment_.files, std::move(options)));
  return {};
}

// Whoever founds the cluster looks first at what the object store holds, and the others wait.
server::StartStage Membership::forming_stage(const Error& obstacle) const {
  const AutomaticTls::Admission admission = automatic_tls_ == nullptr
                                                ? AutomaticTls::Admission{.is_published = true}
                                                : automatic_tls_->admission();
  const bool is_being_created =
      founds_ || (metadata_ != nullptr && !metadata_->leader_address().empty());
  const auto silence =
      is_being_created || !admission.is_published ? objects_check_.silence() : std::nullopt;
  if (!silence && !admission.is_published && admission.store_error) {
    const Error& error = *admission.store_error;
    return {.waits_for = "object_store",
            .reason = fmt::format("this node cannot publish its certificate in {}: {}",
                                  objects_check_.name(), error.one_line())};
  }
  std::string why = obstacle.message;
  if (!admission.obstacle.empty()) why += "; " + admission.obstacle;
  if (tls_ == nullptr && !config_.cluster.auto_tls && obstacle.cause == ErrorCause::kSilentPeer)
    why += "; cluster.tls.auto is false here, so nodes that use TLS will not answer";
  if (!silence)
    return {.waits_for = "cluster",
            .reason = std::move(why),
            .remedy = obstacle.cause == ErrorCause::kNoQuorum ? "recover" : ""};
  return {.waits_for = "object_store",
          .reason = fmt::format("the cluster cannot be created or joined before {} answers: {}; {}",
                                objects_check_.name(), silence->error.message,
                                silence->error.suggestion)};
}

// The port stays shut until then: to the others, a certificate that is not in their object store
// means that this node has another store.
Result<> Membership::await_published(const std::function<bool()>& must_stop,
                                     const std::function<void(server::StartStage)>& waits) {
  cluster::Deadline report = cluster::in(kFormingReport);
  while (automatic_tls_ != nullptr && !automatic_tls_->admission().is_published) {
    const server::StartStage stage =
        forming_stage({ErrorCode::kUnavailable, "publishing the certificate of this node"});
    waits(stage);
    if (must_stop()) return Error{ErrorCode::kCancelled, "stopped while waiting for its cluster"};
    base::sleep_for(kAdmissionLook);
    if (base::steady_now() < report) continue;
    log_.note(stage.reason);
    report = cluster::in(kFormingReport);
  }
  return {};
}

Result<metadata::StatePtr> Membership::await_admission() {
  const cluster::Deadline deadline = cluster::in(kFormingLook);
  Result<metadata::StatePtr> state = metadata_->wait_formed(deadline);
  if (automatic_tls_ == nullptr) return state;
  if (state) automatic_tls_->set_metadata(*metadata_);
  while (true) {
    const AutomaticTls::Admission admission = automatic_tls_->admission();
    if (admission.refusal) return *admission.refusal;
    if (!state || admission.is_ready) return state;
    if (base::steady_now() >= deadline)
      return Error{ErrorCode::kUnavailable, "exchanging certificates with the other nodes"};
    base::sleep_for(kAdmissionLook);
  }
}

Result<metadata::StatePtr> Membership::form(const std::function<bool()>& must_stop,
                                            const std::function<void(server::StartStage)>& waits) {
  TRY(await_published(must_stop, waits));
  if (config_.cluster.metadata == config::MetadataEngine::kEtcd) {
    TRY(start<cluster::EtcdMetadata>(etcd_metadata_options(config_)));
  } else {
    cluster::RaftMetadataOptions options =
        raft_options_with_store(config_, objects_, objects_check_);
    options.network = &environment_.network;
    // A member refuses an emptied seed until it has read that one's new certificate.
    if (automatic_tls_ != nullptr)
      options.may_be_member = [this](const std::string& address) {
        return automatic_tls_->may_be_member(address);
      };
    TRY(start<cluster::RaftMetadata>(std::move(options)));
  }
  Migration migration(config_, environment_.files, *metadata_, tls_ != nullptr, log_);
  cluster::Deadline report = cluster::in(kFormingReport);
  while (true) {
    auto state = await_admission();
    const bool is_admitted = state.has_value();
    if (is_admitted) state = migration.step();
    if (state || state.error().code != ErrorCode::kUnavailable) return state;
    const server::StartStage stage =
        is_admitted ? server::StartStage{.waits_for = "cluster", .reason = state.error().message}
                    : forming_stage(state.error());
    waits(stage);
    if (must_stop()) return Error{ErrorCode::kCancelled, "stopped while waiting for its cluster"};
    if (base::steady_now() < report) continue;
    TRY(migration.look_for_older_nodes());
    log_.note(stage.reason);
    report = cluster::in(kFormingReport);
  }
}

void Membership::join(cluster::NodeSessionOptions session,
                      std::function<std::set<metadata::NodeId>()> badly_linked) {
  LYNXDB_CHECK(metadata_ != nullptr && session_ == nullptr);
  session.registration.name = config_.cluster.node_id;
  session.registration.incarnation = metadata_->incarnation();
  session.registration.roles = node_roles(config_);
  session.zone = config_.cluster.zone;
  session.refresh = [this](metadata::RegisterNode& registration) {
    registration.raft_id = metadata_->member_id();
    registration.cluster_address = metadata_->address();
    registration.http_address = http_address(config_, registration.cluster_address);
  };
  session.heartbeat_interval = in_ms(config_.cluster.heartbeat_interval);
  session.lease_duration = in_ms(config_.cluster.lease_duration);
  session.log = log_.at(Severity::kInfo);
  session_ = std::make_unique<cluster::NodeSession>(*metadata_, std::move(session));
  cluster::NodeWatchOptions watch;
  watch.own_name = config_.cluster.node_id;
  watch.detector.fence_timeout = in_ms(config_.cluster.fence_timeout);
  watch.detector.needs_others = config_.cluster.metadata == config::MetadataEngine::kEtcd;
  watch.probe = std::bind_front(&cluster::Network::probe, &environment_.network);
  watch.log = log_.at(Severity::kWarning);
  watch_ = std::make_unique<cluster::NodeWatch>(*metadata_, metadata_->links(), std::move(watch));
  cluster::PlacementLoopOptions placement;
  placement.placement.moves_max = config_.cluster.rebalance_max_moves;
  placement.placement.balances = config_.cluster.rebalance_enabled;
  placement.keeps_copy = in_ms(config_.cluster.fence_timeout);
  placement.badly_linked = std::move(badly_linked);
  placement_ = std::make_unique<cluster::PlacementLoop>(*metadata_, std::move(placement));
}

void Membership::leave() {
  if (placement_ != nullptr) placement_->stop();
  if (metadata_ != nullptr && metadata_->leads())
    (void)metadata_->hand_over(cluster::in(kHandOverTimeout));
  if (session_ != nullptr) session_->leave();
}

void Membership::stop_watch() {
  if (watch_ != nullptr) watch_->stop();
}

void Membership::stop() {
  if (metadata_ != nullptr) metadata_->stop();
}

}  // namespace lynxdb::node
