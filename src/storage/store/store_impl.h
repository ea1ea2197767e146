// The store: puts log, tail, flush and maintenance together, and runs them in the background.
#pragma once

#include <atomic>
#include <limits>
#include <memory>
#include <optional>

#include "platform/base/mutex.h"
#include "platform/base/thread.h"
#include "storage/store/compaction/compactor.h"
#include "storage/store/compaction/garbage.h"
#include "storage/store/compaction/rate_limit.h"
#include "storage/store/disk_guard.h"
#include "storage/store/erasure/erasure.h"
#include "storage/store/expiry.h"
#include "storage/store/flush.h"
#include "storage/store/group_commit.h"
#include "storage/store/local_replicator.h"
#include "storage/store/manifest/manifest_mirror.h"
#include "storage/store/pins.h"
#include "storage/store/recent_batches.h"
#include "storage/store/recovery.h"
#include "storage/store/replicated_log.h"
#include "storage/store/slow_disk/disk_watch.h"
#include "storage/store/store.h"
#include "storage/store/tail.h"
#include "storage/store/unflushed_age.h"
#include "storage/store/uploader.h"

namespace lynxdb::storage {

// Threads: the log's (group_commit.h), one that stages, one that uploads, one that maintains, one
// for the manifest's copy, one that parks. No lock is held while callbacks run.
class StoreImpl final : public Store, public ReplicatedLog {
 public:
  StoreImpl(StoreOptions options, io::FileSystem& files, io::ObjectStore& objects,
            metadata::MetadataStore& metadata, Recovered recovered);
  ~StoreImpl() override { stop(); }

  void append(AppendRequest request, AppendCallback done) override;
  void append_all(std::vector<AppendRequest> requests,
                  const std::function<void(std::size_t, Result<Appended>)>& done) override;
  std::chrono::seconds retry_after() const override;
  PartitionId partition_of(std::string_view host) const override;
  ReadView read_view() override;
  ReadView view_of(metadata::StatePtr state, std::vector<TailBatchPtr> tail) override;
  Result<> flush_now() override;
  Result<> mirror_now() override;
  Result<> release_lease() override { return lease_.release(); }
  void set_takeover_grace(std::chrono::seconds grace) override { lease_.set_grace(grace); }
  Result<> maintain_now() override EXCLUDES(maintenance_mutex_);
  Result<> park_now() override;
  void set_retention(RetentionOptions rules) override { expiry_.set_retention(std::move(rules)); }
  void set_compaction_rate_limit(std::uint64_t bytes_per_second) override;
  Result<> health() const override;
  Result<> log_health() const override;
  base::FeatureLevel feature_level() const override;
  std::int64_t upgraded_ns() const override { return metadata_.state()->upgraded_ns; }
  Result<> takes_events() const override;
  bool has_ample_room() const override {
    return is_replicated() || pace_.is_ample(tail_.size().bytes);
  }
  std::optional<Trouble> trouble() const override;
  DiskHealth disk_health() const override { return disk_watch_->health(); }
  StoreStats stats() const override;
  std::uint64_t wal_queue_bytes() const override { return commits_->queued_bytes(); }
  std::vector<PartitionStatus> partitions() const override { return tail_.status(); }
  const Erasure& erasure() const override { return erasure_; }
  ReplicatedLog& replicated() override { return *this; }
  void stop() override EXCLUDES(mutex_);

  // --- ReplicatedLog: replicated.cc
  std::map<PartitionId, replication::Restored> restored() const override { return restored_; }
  bool had_torn_end() const override { return wal_->had_torn_end(); }
  bool had_lost_files() const override { return wal_->had_lost_files(); }
  Result<> change_logs(std::span<const replication::LogChange> changes) override;
  Work commit(PartitionId partition, LeaderEpoch epoch, Offset high_watermark,
              bool may_acknowledge) override;
  Work end_leadership(PartitionId partition, LeaderEpoch epoch) override;
  void remove(PartitionId partition) override;
  void apply(const metadata::StatePtr& state) override;
  Result<std::vector<replication::Batch>> read_log(PartitionId partition, Cuts cuts,
                                                   OffsetRange offsets,
                                                   std::size_t bytes_max) override;
  std::vector<replication::Batch> read_recent(PartitionId partition, Cuts cuts, OffsetRange offsets,
                                              std::size_t bytes_max) const override;
  std::optional<LogPosition> position(PartitionId partition, Offset offset) const override;
  replication::Payload dedup_below(PartitionId partition, Offset start) override;
  Result<TailSlice> read_tail(PartitionId partition, Offset flushed, Offset wanted_from) override {
    return tail_.read_tail(partition, flushed, wanted_from);
  }

 private:
  struct Incoming {
    AppendRequest request;
    AppendCallback done;
  };
  struct Counters {
    std::atomic<std::uint64_t> batches{0};
    std::atomic<std::uint64_t> events{0};
    std::atomic<std::uint64_t> bytes{0};
    std::atomic<std::uint64_t> duplicates{0};
    std::atomic<std::uint64_t> refused{0};
  };

  static constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::min();
  std::int64_t now_ns() const { return options_.clock->monotonic().time_since_epoch().count(); }

  bool is_replicated() const { return local_ == nullptr; }

  // --- append.cc
  // These add the append to `ready` unless it is answered or waits.
  void prepare(AppendRequest request, AppendCallback done, std::vector<PendingAppend>& ready);
  void take(const std::shared_ptr<Incoming>& incoming, std::vector<PendingAppend>& ready);
  void begin(Incoming& incoming, PendingAppend pending, std::vector<PendingAppend>& ready);
  Then once_decided(const std::shared_ptr<Incoming>& incoming);
  void encode_record(const AppendRequest& request, PendingAppend& pending) const;
  void place(std::vector<PendingAppend> ready);
  void call_off(const PendingAppend& append, const Error& error);
  void answer(const AppendCallback& done, Result<Appended> result);
  void written(std::span<const LogEntry> entries);
  // Try again?
  bool not_written(std::vector<LogEntry>& entries, const Error& error) EXCLUDES(mutex_);
  void log_broken(const Error& error);
  static Error log_error(const Error& error);
  static void run(const Work& work);
  Work acknowledgements(Answers answers);
  void acknowledge(WaitingAppend& append);
  Work refusals(Answers answers, const Error& error);
  std::optional<Error> refusal_of(const AppendRequest& request) const;
  std::optional<Error> overload() const;
  std::optional<Error> log_problem() const EXCLUDES(mutex_);
  std::optional<Error> staging_overload() const;

  // --- replicated.cc
  void note_recent(LogEntry& entry);

  // --- background.cc
  void run_flushes() EXCLUDES(mutex_);
  void run_uploads() EXCLUDES(mutex_);
  Result<> stage_now();
  void run_manifest() EXCLUDES(mutex_);
  void run_lineage() EXCLUDES(mutex_);
  void run_lease() EXCLUDES(mutex_);
  std::optional<Error> manifest_warning() const;
  void run_parking() EXCLUDES(mutex_);
  bool should_park() const;
  void run_maintenance() EXCLUDES(mutex_);
  bool should_flush() EXCLUDES(mutex_);
  // False when the store stops before `time` has passed.
  bool pause(std::chrono::milliseconds time) EXCLUDES(mutex_);
  // The same between two checks for work. An idle store checks less often, until wake_workers().
  bool await_check() EXCLUDES(mutex_);
  void wake_workers() EXCLUDES(mutex_);
  Result<> maintain(bool merges, Compactor::Retry retry) EXCLUDES(maintenance_mutex_);
  Result<> compact(Compactor::Retry retry) REQUIRES(maintenance_mutex_);

  const StoreOptions options_;
  metadata::MetadataStore& metadata_;
  Pins pins_;
  LiveUploads uploads_;
  const SegmentContext segments_;
  std::unique_ptr<Wal> wal_;
  const std::unique_ptr<Parking> parking_;
  Tail tail_;
  const std::map<PartitionId, replication::Restored> restored_;
  RecentBatches recent_;
  std::unique_ptr<LocalReplicator> local_;  // Null: the store is a node's of a cluster.
  Replicator& replicator_;
  const std::uint32_t partition_count_;
  FlushPace pace_;  // Of the flush that runs in the background.
  Flusher flusher_;
  Uploader uploader_;
  RateLimit rate_;
  ManifestMirror manifest_;
  BucketLease lease_;
  Garbage garbage_;
  Compactor compactor_;
  const Erasure erasure_;
  std::atomic<bool> stopping_{false};
  Expiry expiry_;  // Drops segments under maintenance_mutex_.
  mutable DiskGuard disk_;
  mutable UnflushedAge unflushed_age_;
  Counters counters_;
  std::atomic<std::int64_t> last_append_;       // Monotonic, ns.
  std::atomic<std::int64_t> last_flush_;        // The same.
  std::atomic<std::int64_t> last_log_failure_;  // The same; kNever once the log was written again.
  std::atomic<bool> lacks_parking_room_{false};
  std::atomic<bool> is_idle_{false};         // Set under mutex_.
  std::atomic<std::size_t> retry_bytes_{0};  // Of all retries that wait.
  std::atomic<bool> log_has_failed_{false};  // The Replicator knows.

  base::Mutex maintenance_mutex_;  // One round at a time.
  mutable base::Mutex mutex_;
  base::CondVar wake_;
  bool stopped_ GUARDED_BY(mutex_) = false;
  std::optional<Error> log_failure_ GUARDED_BY(mutex_);  // The last.

  std::unique_ptr<GroupCommit> commits_;
  std::unique_ptr<DiskWatch> disk_watch_;
  base::Thread flush_thread_;
  base::Thread upload_thread_;
  base::Thread maintenance_thread_;
  base::Thread manifest_thread_;
  base::Thread lease_thread_;
  base::Thread lineage_thread_;
  base::Thread parking_thread_;  // Of a cluster's node only.
};

}  // namespace lynxdb::storage
