// What the storage engine may be told. Defaults are those of the configuration keys.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/ids.h"
#include "platform/base/clock.h"
#include "platform/base/feature_level.h"
#include "platform/base/log.h"
#include "platform/base/result.h"
#include "platform/io/disk_space.h"
#include "platform/retention/now.h"
#include "platform/retention/rules.h"
#include "storage/segment/chunk_codec.h"

namespace lynxdb::metadata {
class Records;
struct NodeEntry;
}  // namespace lynxdb::metadata

namespace lynxdb::metadata {
struct Loss;
}

namespace lynxdb::storage {

using std::chrono::milliseconds;

class Replicator;

// What an acknowledgement survives on this node. In every mode it survives the death of the
// process: the bytes have been given to the operating system.
enum class SyncMode {
  kNone,   // Not power loss: the system writes to disk when it likes.
  kWrite,  // Power loss, but for what was written in the last `sync_interval`.
  kFsync,  // Power loss: synced before it is acknowledged.
};

struct WalOptions {
  SyncMode sync_mode = SyncMode::kFsync;
  milliseconds sync_interval{100};  // kWrite only.
  std::uint64_t sync_bytes = 0;     // kWrite only: sync after this many bytes, too. 0: do not.
  std::uint64_t file_bytes_max = std::uint64_t{256} << 20U;
  // Appends wait in a queue for the group that is being written. A full one refuses (kOverloaded).
  std::size_t queue_bytes_max = std::size_t{64} << 20U;
};

enum class TimeBucket { kDaily, kHourly };

struct FlushOptions {
  // Memory of all events that are not in segments yet: what is flushed, what waits, what comes in.
  // From here on appends are refused. Copies of partitions that other nodes lead count, too.
  std::size_t threshold_bytes = std::size_t{512} << 20U;
  milliseconds idle_timeout{30'000};  // 0: by size only.
  milliseconds age_max{0};            // Of unflushed events. 0: ten idle timeouts.
  // A flush begins when there is one part of 1 + immutable_max of it: so many more may come in
  // while the first is written.
  std::size_t immutable_max = 2;
  // While the object store does not answer, flushes stay on disk, and so does the log that they
  // were made from. From this size of both on appends are refused.
  std::uint64_t staging_bytes_max = std::uint64_t{20} << 30U;
  // In a cluster, events for which memory has no room meanwhile go into files in batches of this
  // much memory: a query reads one of each partition at a time.
  std::size_t parked_batch_bytes = std::size_t{1} << 20U;
  TimeBucket bucket = TimeBucket::kDaily;
  std::size_t row_group_rows = 65536;
  segment::Compression compression = segment::Compression::kLz4;

  std::size_t begin_bytes() const { return threshold_bytes / (1 + immutable_max); }
};

// How an index stores similar events together (grouping/streams.h).
struct Grouping {
  bool is_on = true;
  std::vector<std::string> fields{};  // Empty: chosen from the data.
};

struct DedupOptions {
  static constexpr std::size_t kIdBytes = 50;  // About, in memory.

  std::chrono::seconds window{24 * 3600};
  // These limit memory. From feature level 11, ids beyond them are looked up in id_archive.h.
  std::size_t batches_max = 1'000'000;  // Per partition; and as many events with ids of their own.
  // Of all partitions together, batches and events. Beyond it the oldest go,
  // whichever partition they are of.
  std::size_t total_max = 10'000'000;
  std::size_t unarchived_min = 0;  // Below level 11 an evicted id is lost, so this many may stay.
};

struct CompactionOptions {
  milliseconds interval{30'000};  // 0: nothing is merged.
  std::size_t workers = 2;
  std::uint64_t rate_limit_bytes = 0;  // Per second; 0: none.
  std::size_t l0_threshold = 4;        // Segments of one index and time bucket.
  std::size_t l1_threshold = 10;
  std::uint64_t l2_target_bytes = std::uint64_t{1} << 30U;
};

using RetentionOptions = retention::Rules;

struct DiskOptions {
  unsigned high_percent = 85;    // From here on appends are refused with kOverloaded (429).
  unsigned full_percent = 92;    // With kUnavailable (503).
  unsigned resume_percent = 75;  // Back to normal.
  std::function<Result<io::DiskSpace>()> measure;  // Empty: never full.
  bool watches_speed = false;                      // See slow_disk/disk_watch.h.
};

using base::Log;
using base::Severity;

struct BucketOptions {
  // This node's name in the lease. Empty: the object store is private, and no lease is taken.
  std::string lease_holder;
  // After a takeover, the previous owner's objects are kept this long.
  std::chrono::seconds takeover_grace{24 * 3600};
  // Superseded manifests are kept this long, for whoever is copying the bucket.
  std::chrono::seconds manifest_history{0};
  // The largest manifest that a rebuild accepts. The store warns at three quarters of it.
  std::uint64_t manifest_bytes_max = std::uint64_t{64} << 20U;
};

struct StoreOptions {
  std::string directory;  // Of the WAL and temporary files, in the file system given to open().
  std::string object_prefix = "segments";  // Of keys; the cluster's id comes next.
  std::uint32_t partition_count = 1;       // When the cluster is created; later ones must agree.
  // Of a store that is alone, if it is new.
  base::FeatureLevel first_level = base::kFloorFeatureLevel;
  bool begins_with_keys = false;
  // Not owned. With one, the store is a node's of a cluster: the metadata has been created by
  // others and says how many partitions there are; which of them are here, and which are led here,
  // the Replicator says (replicated_log.h). Null: the store is alone.
  Replicator* replicator = nullptr;
  // Called on the log's thread, without locks, before the removal of a replica is written.
  std::function<void()> before_replica_removal = [] {};
  // Whether another node would take over a partition that this one has no room for: then clients do
  // better to wait for it than to send less.
  std::function<bool(metadata::PartitionId)> others_may_lead = [](metadata::PartitionId) {
    return false;
  };
  // Retention and garbage collection run only while it says so, and so does compaction unless the
  // nodes share it. Empty: always.
  std::function<bool()> keeps_house;
  // Of a cluster's node. Live ingest nodes share the merges, except those
  // that are unfit (compaction/merge_assignment.h). Empty function: all are fit.
  std::string node_name;
  std::function<bool(const metadata::NodeEntry&)> is_fit_to_merge;
  // Of retries that wait for their first attempt to be decided; further ones are refused.
  std::size_t retry_bytes_max = std::size_t{64} << 20U;
  // Of the batches kept for followers, and of the read cache of each merge.
  std::size_t buffer_bytes = std::size_t{64} << 20U;
  WalOptions wal;
  FlushOptions flush;
  // The setting of an index, among these definitions. Empty: the default.
  std::function<Grouping(const metadata::Records&, std::string_view index)> grouping;
  DedupOptions dedup;
  CompactionOptions compaction;
  RetentionOptions retention{.all = std::chrono::days(7)};
  // Replaces `retention` if set. Must reflect the newest applied metadata.
  std::function<retention::PolicyPtr()> current_retention;
  std::function<void(const metadata::Loss&, std::uint64_t segments)> on_deletion =
      [](const metadata::Loss&, std::uint64_t) {};
  // Retention drops segments only while it says so. Empty: always.
  std::function<bool()> may_expire;
  // The time for everything that expires; read it with now(). Empty: `clock` is right.
  std::function<retention::Now()> current_time;
  // Staged segments wait on this machine's disk while it says no. Empty: they never do.
  std::function<bool()> may_upload;
  DiskOptions disk;
  BucketOptions bucket;
  // Objects that no manifest names are deleted when they are older than this: the longest upload,
  // and an hour.
  std::chrono::seconds orphan_age{2 * 3600};
  // Objects of segments that were replaced or dropped are deleted this long after: queries of other
  // nodes may still read them.
  std::chrono::seconds garbage_delay{0};
  // Cut the log at damage instead of refusing to open. The operator's explicit way out: what is
  // behind the damage is kept aside, and lost to queries.
  bool accept_log_damage = false;
  // Told while the log is read at the start: how many bytes of it are, and how many it has.
  std::function<void(std::uint64_t, std::uint64_t)> log_read = [](std::uint64_t, std::uint64_t) {};
  bool background = true;  // Flush, compact and expire by itself; tests do it by hand.
  const base::Clock* clock = &base::real_clock();
  Log log = [](Severity, std::string_view) {};

  retention::Now now() const {
    return current_time ? current_time() : retention::trust(clock->wall_ns());
  }
};

}  // namespace lynxdb::storage
