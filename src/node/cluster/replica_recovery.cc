#include "node/cluster/replica_recovery.h"

#include <chrono>
#include <functional>
#include <utility>
#include <vector>

#include "platform/base/check.h"
#include "platform/base/stop_scope.h"
#include "platform/base/thread.h"

namespace lynxdb::node {
namespace {

constexpr std::chrono::milliseconds kCheckpointInterval{500};
constexpr std::chrono::milliseconds kSalvageInterval{1000};
constexpr std::size_t kSalvageReadBytes = std::size_t{1} << 20U;

// Each is a request of its own to the router, because their batch ids differ.
cluster::AppendOutcomes append_each(cluster::WriteRouter& router,
                                    const std::atomic<bool>& is_stopping,
                                    std::vector<storage::AppendRequest> requests) {
  std::vector<base::Future<Result<storage::Appended>>> pending;
  for (storage::AppendRequest& request : requests) {
    std::vector<storage::AppendRequest> parts;
    parts.push_back(std::move(request));
    router.append(std::move(parts),
                  [outcome = pending.emplace_back()](cluster::AppendOutcomes outcomes) {
                    outcome.set_value(std::move(outcomes.front()));
                  });
  }
  cluster::AppendOutcomes outcomes;
  for (auto& outcome : pending) {
    // A stopped router answers what is under way only when the store stops, which is after this.
    while (!is_stopping && !base::must_stop() &&
           !outcome.wait_until(base::steady_now() + kSalvageInterval)) {
    }
    outcomes.push_back(outcome.wait_until(base::steady_now())
                           ? outcome.get()
                           : cluster::retriable("the leader has not answered"));
  }
  return outcomes;
}

}  // namespace

ReplicaRecovery::ReplicaRecovery(const config::ServerConfig& config, io::FileSystem& files,
                                 cluster::MetadataEngine& metadata, Copies& copies,
                                 const Peers& peers, scan::SegmentOpener& segments,
                                 decltype(Salvage::Parts::flush) flush, const NodeLog& log)
    : copies_(copies),
      elections_({.metadata = metadata,
                  .leads = [&metadata] { return metadata.leads(); },
                  .reports = [&peers] { return peers.reports().newest(); },
                  .clock = base::real_clock(),
                  .log = log.all()}),
      salvage_({.files = files,
                .data_directory = config.data_dir,
                .node_name = config.cluster.node_id,
                .metadata = metadata,
                .replicas = [&copies] { return copies.replicas().status(); },
                .read_log =
                    [&copies](metadata::PartitionId partition, replication::Cuts cuts,
                              metadata::OffsetRange offsets) {
                      return copies.store().replicated().read_log(partition, cuts, offsets,
                                                                  kSalvageReadBytes);
                    },
                .salvaged = std::bind_front(&cluster::ReplicaHost::salvaged, &copies.replicas()),
                .append = std::bind_front(append_each, std::ref(copies.router()),
                                          std::cref(is_stopping_)),
                .flush = std::move(flush),
                .read_segment = std::bind_front(read_compared_fields, std::ref(segments)),
                .log = log.all()}),
      registration_(log.problems().add_scoped([this](std::vector<base::Problem>& out) {
        for (const auto& problems : {elections_.problems(), salvage_.problems()})
          out.insert(out.end(), problems.begin(), problems.end());
      })) {}

void ReplicaRecovery::start() {
  LYNXDB_CHECK(!is_started_);
  is_started_ = true;
  checkpoint_thread_.start([this] {
    copies_.save_checkpoints();
    return kCheckpointInterval;
  });
  election_thread_.start([this] { return elections_.step(); });
  salvage_thread_.start([this] {
    salvage_.step();
    return kSalvageInterval;
  });
}

void ReplicaRecovery::stop() {
  is_stopping_ = true;
  election_thread_.stop();
  salvage_thread_.stop();
  checkpoint_thread_.stop();
  if (std::exchange(is_started_, false)) copies_.save_checkpoints();
}

}  // namespace lynxdb::node
