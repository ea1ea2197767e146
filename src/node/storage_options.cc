#include "node/storage_options.h"

#include <algorithm>
#include <chrono>

#include "node/cluster/rebuild.h"
#include "node/feature_levels.h"
#include "node/node_context.h"
#include "node/object_place.h"
#include "platform/base/clock.h"
#include "platform/config/memory_shares.h"
#include "platform/io/file.h"
#include "platform/io/local_object_store.h"
#include "platform/s3/s3_object_store.h"
#include "query/scan/remote_segments.h"
#include "services/catalog/kinds/index.h"

namespace lynxdb::node {
namespace {

using std::chrono::duration_cast;

storage::SyncMode sync_mode(config::WalSyncMode mode) {
  switch (mode) {
    case config::WalSyncMode::kNone:
      return storage::SyncMode::kNone;
    case config::WalSyncMode::kWrite:
      return storage::SyncMode::kWrite;
    case config::WalSyncMode::kFsync:
      return storage::SyncMode::kFsync;
  }
  return storage::SyncMode::kWrite;
}

storage::BucketOptions bucket_options(const config::ServerConfig& config) {
  // etcd holds up to three snapshots at a time, and its default quota is 2 GB.
  constexpr std::uint64_t kEtcdManifestBytesMax = std::uint64_t{512} << 20U;
  storage::BucketOptions options;
  options.takeover_grace = duration_cast<std::chrono::seconds>(config.storage.deletion_grace);
  options.manifest_bytes_max = config.cluster.metadata == config::MetadataEngine::kEtcd
                                   ? kEtcdManifestBytesMax
                                   : kRebuiltManifestBytesMax;
  if (objects_name(config.storage).empty()) return options;
  options.lease_holder = config.cluster.node_id.empty() ? host_name() : config.cluster.node_id;
  options.manifest_history = std::chrono::hours(1);
  return options;
}

}  // namespace

storage::StoreOptions storage_options(const config::ServerConfig& config) {
  const config::StorageConfig& from = config.storage;
  const config::MemoryShares shares = config::memory_shares(config);
  storage::StoreOptions options;
  options.partition_count = 1;
  options.first_level =
      std::max(wanted_level(config.cluster.feature_level_max), base::kFloorFeatureLevel);
  options.begins_with_keys = config.auth.enabled_for_new_store;
  options.wal = {.sync_mode = sync_mode(from.wal_sync_mode),
                 .sync_interval = in_ms(from.wal_sync_interval),
                 .sync_bytes = from.wal_sync_bytes,
                 .file_bytes_max = from.wal_max_segment_bytes};
  options.flush.threshold_bytes = from.flush_threshold_bytes;
  options.flush.idle_timeout = in_ms(from.flush_idle_timeout);
  options.flush.age_max = in_ms(from.flush_max_age);
  options.flush.immutable_max = from.max_immutable;
  options.flush.staging_bytes_max = from.staging_max_bytes;
  options.flush.bucket = from.partition_by == config::TimeBucket::kHourly
                             ? storage::TimeBucket::kHourly
                             : storage::TimeBucket::kDaily;
  options.flush.row_group_rows = from.row_group_size;
  options.flush.compression = from.compression == config::Compression::kZstd
                                  ? segment::Compression::kZstd
                                  : segment::Compression::kLz4;
  options.grouping = [](const metadata::Records& records, std::string_view index) {
    auto fields = catalog::index_group_by(records, index);
    return fields ? storage::Grouping{!fields->empty(), *std::move(fields)} : storage::Grouping();
  };
  options.dedup = {.window = duration_cast<std::chrono::seconds>(config.ingest.dedup_window),
                   .batches_max = config.ingest.dedup_max_batches,
                   .total_max = shares.retry_ids_bytes / storage::DedupOptions::kIdBytes,
                   .unarchived_min = storage::DedupOptions().total_max};
  options.buffer_bytes = shares.buffer_bytes;
  options.compaction.interval = in_ms(from.compaction_interval);
  options.compaction.workers = from.compaction_workers;
  options.compaction.rate_limit_bytes = from.compaction_rate_limit_mb << 20U;
  options.compaction.l0_threshold = from.l0_threshold;
  options.compaction.l1_threshold = from.l1_threshold;
  options.compaction.l2_target_bytes = from.l2_target_bytes;
  options.retention = config.retention;
  options.bucket = bucket_options(config);
  options.disk.watches_speed = !config.data_dir.empty();
  options.disk.high_percent = static_cast<unsigned>(from.disk_high_percent);
  constexpr unsigned kResumeGapPercent = 10;
  if (options.disk.high_percent > options.disk.resume_percent + kResumeGapPercent)
    options.disk.resume_percent = options.disk.high_percent - kResumeGapPercent;
  options.disk.full_percent = static_cast<unsigned>(from.disk_full_percent);
  return options;
}

namespace {

// The directory of `file:///dir`, or "".
std::string shared_directory(const config::StorageConfig& config) {
  constexpr std::string_view kFile = "file://";
  return config.object_store.starts_with(kFile) ? config.object_store.substr(kFile.size()) : "";
}

}  // namespace

std::string objects_directory(const config::StorageConfig& config,
                              const std::string& data_directory) {
  if (!config.s3_bucket.empty()) return "";
  std::string shared = shared_directory(config);
  if (!shared.empty()) return shared;
  return data_directory.empty() ? "" : data_directory + "/objects";
}

s3::S3Options s3_options(const config::StorageConfig& config) {
  return {.bucket = config.s3_bucket,
          .region = config.s3_region,
          .prefix = config.s3_prefix,
          .endpoint = config.s3_endpoint,
          .force_path_style = config.s3_force_path_style,
          .sse = config.s3_sse == "auto" ? "" : config.s3_sse,
          .sse_kms_key_id = config.s3_sse_kms_key_id,
          // Uploads never wait for a connection because queries read ahead.
          .connections_max = s3::S3Options().connections_max + scan::RemoteSegments::kRequestsMax,
          .stall_max = in_ms(config.remote_fetch_timeout)};
}

std::string objects_name(const config::StorageConfig& config) {
  return config.s3_bucket.empty() ? config.object_store : "bucket " + config.s3_bucket;
}

Result<std::unique_ptr<io::ObjectStore>> open_objects(const config::ServerConfig& config) {
  if (config.storage.s3_bucket.empty()) {
    const std::string shared = shared_directory(config.storage);
    if (shared.empty()) return std::unique_ptr<io::ObjectStore>();
    using Use = io::LocalObjectStore::Use;
    const Use use = is_known_place(io::posix(), config) ? Use::kAgain : Use::kFirst;
    return std::unique_ptr<io::ObjectStore>(
        TRY(io::LocalObjectStore::open(io::posix(), shared, base::real_clock(), use)));
  }
  return std::unique_ptr<io::ObjectStore>(TRY(s3::S3ObjectStore::open(s3_options(config.storage))));
}

}  // namespace lynxdb::node
