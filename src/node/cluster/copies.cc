#include "node/cluster/copies.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "cluster/boot_time.h"
#include "cluster/rpc/share_stream.h"
#include "node/cluster/cluster_settings.h"
#include "node/storage_options.h"
#include "node/store_retention.h"

namespace lynxdb::node {
namespace {

using std::chrono::seconds;

// Objects that no manifest names any more may still be read by queries of other nodes. Zero: no
// limit.
seconds garbage_delay(config::Duration longest_query) {
  constexpr seconds kDelayMin{600};
  if (longest_query == config::Duration::zero()) return cluster::kLongestShare;
  return std::max(kDelayMin, std::chrono::ceil<seconds>(longest_query) + seconds(60));
}

}  // namespace

cluster::ReplicaHostOptions Copies::replica_options() {
  cluster::ReplicaHostOptions options{.replication = replication_options(config_)};
  options.log_is_busy = [this, max = storage::WalOptions{}.queue_bytes_max] {
    return store_->wal_queue_bytes() >= max;
  };
  options.log = log_.at(Severity::kWarning);
  options.failed = [this](const Error& error) { log_.end(error); };
  options.registered_anew = [this] { membership_.register_again(); };
  return options;
}

storage::StoreOptions Copies::store_options(const metadata::State& state, bool accept_log_damage) {
  storage::StoreOptions options = storage_options(config_);
  options.directory = config_.data_dir;
  options.partition_count = static_cast<std::uint32_t>(state.partitions.size());
  options.disk.measure = std::bind_front(environment_.disk_space, config_.data_dir);
  options.replicator = replicas_.get();
  // After a crash, a checkpoint without its log would look like a damaged disk.
  options.before_replica_removal = [this] { save_checkpoints(); };
  options.others_may_lead = [this](metadata::PartitionId partition) {
    return prospects_ && prospects_->others_may_lead(partition);
  };
  options.keeps_house = [this] { return keeps_house(); };
  options.node_name = config_.cluster.node_id;
  options.is_fit_to_merge = [this](const metadata::NodeEntry& node) {
    return is_fit_to_merge(node);
  };
  use_retention(options, peers_.retention());
  options.may_expire = [this] { return peers_.may_expire(); };
  options.may_upload = [this] { return peers_.may_upload(); };
  options.clock = &peers_.clock();
  options.garbage_delay = garbage_delay(config_.query.max_query_runtime);
  options.log = log_.all();
  options.accept_log_damage = accept_log_damage;
  return options;
}

void Copies::set_refusing(std::set<metadata::NodeId> nodes) {
  const base::MutexLock lock(mutex_);
  refusing_ = std::move(nodes);
}

bool Copies::is_fit_to_merge(const metadata::NodeEntry& node) const {
  // Without a lease, this node's metadata may be old, and the others are about to fence it.
  if (node.name == config_.cluster.node_id && replicas_->lease_end_ms() <= cluster::boot_time_ms())
    return false;
  const base::MutexLock lock(mutex_);
  return !refusing_.contains(node.id);
}

Result<> Copies::open(const metadata::State& state, bool accept_log_damage,
                      std::function<void(std::uint64_t, std::uint64_t)> log_read) {
  cluster::MetadataEngine& metadata = membership_.metadata();
  calls_ = std::make_unique<cluster::DataCalls>(
      cluster::DataCallsOptions{.own_address = metadata.address(),
                                .tls = membership_.tls(),
                                .cluster_id = state.cluster_id,
                                .network = &environment_.network});
  replicas_ = std::make_unique<cluster::ReplicaHost>(metadata, *calls_, replica_options());
  storage::StoreOptions options = store_options(state, accept_log_damage);
  options.log_read = std::move(log_read);
  store_ = TRY(storage::Store::open(std::move(options), environment_.files, objects_, metadata));
  detect_new_store(*store_, peers_.retention());
  leaders_ = std::make_unique<cluster::LeaderService>(
      metadata, *replicas_, *store_, *calls_,
      [this](metadata::NodeId from, cluster::ForwardReply reply) {
        router_->receive(from, std::move(reply));
      });
  prospects_.emplace(metadata, *replicas_, config_.cluster.node_id);
  router_ = std::make_unique<cluster::WriteRouter>(
      metadata, *calls_,
      [this](std::vector<storage::AppendRequest> requests, const auto& decided) {
        leaders_->begin_append(std::move(requests), decided);
      },
      cluster::WriteRouterOptions{.own_name = config_.cluster.node_id,
                                  .timeout = in_ms(config_.cluster.request_timeout),
                                  .hopeless = [this] { return prospects_->hopeless(); }});
  return {};
}

void Copies::serve_others(const std::map<metadata::PartitionId, replication::Restored>& logs) {
  replicas_->open(store_->replicated(), logs);
  membership_.metadata().set_data_handlers(leaders_.get());
}

void Copies::save_checkpoints() {
  checkpoints_.save([this] { return replicas_->checkpoints(); });
}

void Copies::stop_requests() {
  if (router_ != nullptr) router_->stop();
  if (leaders_ != nullptr) leaders_->stop_shares();
}

void Copies::stop() {
  if (replicas_ != nullptr) replicas_->stop();
  if (store_ != nullptr) store_->stop();
  membership_.metadata().set_data_handlers(nullptr);
  if (calls_ != nullptr) calls_->stop();
  router_.reset();  // Every write is answered now: the server is told before it goes.
}

}  // namespace lynxdb::node
