#include "node/cluster/start_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

#include "cluster/membership/waiting.h"
#include "consensus/metadata/replication_policy.h"
#include "node/cluster/cluster_settings.h"
#include "node/object_place.h"
#include "storage/store/manifest/manifest.h"
#include "storage/store/replicated_log.h"

namespace lynxdb::node {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kReadTimeout{2000};
constexpr milliseconds kSeedTimeout{250};

// Logs are trimmed up to what the metadata says is flushed, never beyond.
Result<> check_logs(storage::ReplicatedLog& logs, const metadata::State& newest) {
  for (const auto& [id, log] : logs.restored()) {
    const auto row = newest.partitions.find(id);
    if (row == newest.partitions.end() || log.log_start <= row->second.flushed_offset) continue;
    return storage::metadata_set_back(
        fmt::format("partition {} is flushed up to {}, and its log begins at {}", id.value(),
                    row->second.flushed_offset, log.log_start));
  }
  return {};
}

}  // namespace

void warn_of_strangers(const config::ServerConfig& config, cluster::MetadataEngine& metadata,
                       const metadata::State& state, const NodeLog& log) {
  for (const std::string& address : seed_addresses(config)) {
    const auto answer = metadata.links().hello(address, {}, cluster::in(kSeedTimeout));
    if (!answer || answer->cluster_id.empty() || answer->cluster_id == state.cluster_id) continue;
    log.fail(fmt::format(
        "seed {} belongs to cluster {}, and this node's data_dir to {}: to join that one, start "
        "this node with an empty data_dir",
        address, answer->cluster_id, state.cluster_id));
  }
}

void warn_of_fixed(const config::ServerConfig& config, const metadata::State& state,
                   const NodeLog& log) {
  const auto compare = [&](std::string_view key, std::uint64_t wanted, std::uint64_t real) {
    if (wanted == real) return;
    log.warn(
        fmt::format("{} is {} since the cluster was created: {} in the configuration has no effect",
                    key, real, wanted));
  };
  if (config.cluster.partition_count_is_set)
    compare("cluster.partition_count", config.cluster.partition_count, state.partitions.size());
  const metadata::ReplicationPolicy actual = metadata::target_replication_policy(state);
  const bool differs = actual.replication_factor != config.cluster.replication_factor ||
                       actual.min_isr != config.cluster.min_isr;
  if (differs && !metadata::stored_replication_policy(state))
    log.warn(fmt::format(
        "the cluster has replication factor {} and min_isr {}: cluster.replication_factor and "
        "cluster.min_isr apply only to a new cluster; change them with `lynxdb cluster "
        "replication`",
        actual.replication_factor, actual.min_isr));
}

Result<> HistoryCheck::finish() {
  if (is_finished_) return {};
  auto newest = metadata_.read_state(cluster::in(kReadTimeout));
  if (!newest) return std::move(newest).error().in("cannot register yet");
  Result<> admitted = check_logs(copies_.store().replicated(), **newest);
  if (admitted) admitted = storage::admit_metadata(objects_, history_, metadata_);
  is_refused_ = !admitted && admitted.error().code == ErrorCode::kCorruption;
  TRY(std::move(admitted));
  is_finished_ = true;
  history_.reset();
  copies_.allow_housekeeping();
  return {};
}

Result<> HistoryCheck::begin(const ObjectStoreCheck& check, Peers& peers, const NodeLog& log) {
  const std::string cluster_id = metadata_.state()->cluster_id;
  // One that says nothing would hold up the start for minutes.
  const auto silence = check.await_answer();
  const auto history = silence ? Result<storage::BucketHistory>(silence->error)
                               : storage::read_history(objects_, cluster_id);
  if (history) history_ = *history;
  if (Result<> finished = finish(); is_refused_) return finished;
  if (!history) {
    log.warn(fmt::format("{} was not compared with what the cluster knows: {}", check.name(),
                         history.error().message));
    return {};
  }
  const metadata::StatePtr state = metadata_.state();
  TRY(peers.compare_stores(*state, copies_.calls()));
  // The right store may have lost objects, and `lynxdb verify` needs a running node.
  const bool has_manifest =
      std::ranges::count(history->manifests, cluster_id, &storage::ManifestInfo::cluster_id) > 0;
  if (has_manifest || !is_finished_) return {};
  if (const auto has_some = has_segments(objects_, *state); !has_some || *has_some) return {};
  return Error{
      ErrorCode::kInvalidArgument,
      "the object store of this node has none of the cluster's segments or manifests",
      "give all nodes the same storage.s3_bucket, storage.s3_prefix and "
      "storage.object_store; if the store was emptied, use `lynxdb restore` with a backup"};
}

}  // namespace lynxdb::node
