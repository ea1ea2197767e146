#include "storage/store/store.h"

#include <utility>

#include "platform/base/hash.h"
#include "platform/base/thread.h"
#include "storage/store/recovery.h"
#include "storage/store/store_impl.h"

namespace lynxdb::storage {
namespace {

constexpr std::chrono::seconds kFlushPatience{3};

// Who leads since a moment ago has applied by then what others agreed on.
constexpr std::chrono::milliseconds kApplied{5000};

std::uint32_t partitions_in(const metadata::State& state) {
  return static_cast<std::uint32_t>(state.partitions.size());
}

}  // namespace

Result<std::unique_ptr<Store>> Store::open(StoreOptions options, io::FileSystem& files,
                                           io::ObjectStore& objects,
                                           metadata::MetadataStore& metadata) {
  if (options.replicator == nullptr) TRY(ensure_cluster(options, files, objects, metadata));
  Recovered recovered = TRY(recover(options, files, metadata));
  return std::unique_ptr<Store>(std::make_unique<StoreImpl>(std::move(options), files, objects,
                                                            metadata, std::move(recovered)));
}

Result<Appended> Store::append_and_wait(AppendRequest request) {
  const base::Future<Result<Appended>> answer;
  append(std::move(request),
         [answer](Result<Appended> result) { answer.set_value(std::move(result)); });
  return answer.get();
}

StoreImpl::StoreImpl(StoreOptions options, io::FileSystem& files, io::ObjectStore& objects,
                     metadata::MetadataStore& metadata, Recovered recovered)
    : options_(std::move(options)),
      metadata_(metadata),
      uploads_(recovered.uploads),
      segments_{options_, files,
                objects,  options_.object_prefix + "/" + metadata.state()->cluster_id + "/",
                uploads_, metadata},
      wal_(std::move(recovered.wal)),
      parking_(std::move(recovered.parking)),
      tail_(metadata, options_, std::move(recovered.partitions),
            std::move(recovered.staging.flushes)),
      restored_(tail_.restored()),
      recent_(options_.buffer_bytes),
      local_(options_.replicator == nullptr ? std::make_unique<LocalReplicator>(tail_, *this)
                                            : nullptr),
      replicator_(local_ ? *local_ : *options_.replicator),
      partition_count_(local_ ? options_.partition_count : partitions_in(*metadata.state())),
      pace_(options_.flush.threshold_bytes, kFlushPatience),
      flusher_(segments_, metadata, tail_, *wal_, replicator_, pace_,
               recovered.staging.next_number),
      uploader_(segments_, metadata, tail_, *wal_, replicator_,
                // In a cluster each node looks before it takes part.
                [this] { return is_replicated() ? Result<>() : manifest_.ready(); }),
      rate_(options_.compaction.rate_limit_bytes),
      manifest_(objects, metadata, is_replicated() ? kApplied : std::chrono::milliseconds(0),
                options_.bucket.manifest_history, !options_.bucket.lease_holder.empty(),
                *options_.clock),
      lease_(options_, objects, manifest_.lineage(), metadata.state()->cluster_id),
      garbage_(segments_, metadata, pins_, lease_),
      compactor_(segments_, metadata, pins_, garbage_, rate_),
      erasure_({segments_, metadata, pins_, garbage_, manifest_, lease_, rate_, uploader_, tail_,
                *wal_, *parking_, replicator_}),
      expiry_(options_, metadata, garbage_, stopping_),
      disk_(options_.disk),
      last_append_(now_ns()),
      last_flush_(last_append_.load()),
      last_log_failure_(kNever) {
  commits_ = std::make_unique<GroupCommit>(
      *wal_, options_.wal, *options_.clock,
      GroupCommit::Handlers{[this](std::span<const LogEntry> entries) { written(entries); },
                            [this](std::vector<LogEntry>& entries, const Error& error) {
                              return not_written(entries, error);
                            },
                            [this](const Error& error) { log_broken(error); },
                            options_.before_replica_removal, options_.replicator});
  disk_watch_ = std::make_unique<DiskWatch>(
      files, *options_.clock, commits_->write_timer(), commits_->sync_timer(),
      DiskWatch::Options{wal_directory(options_), options_.wal.sync_mode});
  if (!options_.background) return;
  if (options_.disk.watches_speed) disk_watch_->start();
  flush_thread_ = base::Thread([this] { run_flushes(); });
  upload_thread_ = base::Thread([this] { run_uploads(); });
  maintenance_thread_ = base::Thread([this] { run_maintenance(); });
  manifest_thread_ = base::Thread([this] { run_manifest(); });
  if (!options_.bucket.lease_holder.empty()) lease_thread_ = base::Thread([this] { run_lease(); });
  if (manifest_.lineage().is_shared()) lineage_thread_ = base::Thread([this] { run_lineage(); });
  if (is_replicated()) parking_thread_ = base::Thread([this] { run_parking(); });
}

PartitionId StoreImpl::partition_of(std::string_view host) const {
  return PartitionId(base::fnv32a(host) % partition_count_);
}

ReadView StoreImpl::read_view() {
  return expiry_.without_dropped(tail_.read_view(expiry_.border(), pins_));
}

ReadView StoreImpl::view_of(metadata::StatePtr state, std::vector<TailBatchPtr> tail) {
  auto pin = pins_.pin(state->version);
  return expiry_.without_dropped(
      {std::move(state), {}, std::move(tail), expiry_.border(), std::move(pin)});
}

Result<> StoreImpl::flush_now() {
  // In a cluster one flush is on its way at a time, and one that another leader overtook is
  // dropped.
  if (is_replicated()) TRY(uploader_.upload_staged());
  auto staged = stage_now();
  // What was staged before is worth uploading when no more can be staged.
  TRY(uploader_.upload_staged());
  return staged;
}

Result<> StoreImpl::stage_now() {
  auto staged = flusher_.stage();
  if (staged) last_flush_ = now_ns();
  return staged;
}

void StoreImpl::set_compaction_rate_limit(std::uint64_t bytes_per_second) {
  rate_.set(bytes_per_second);
}

Result<> StoreImpl::health() const {
  if (wal_->broken()) {
    return Error{ErrorCode::kUnavailable, "the log cannot be written",
                 "check the disk, then start the server again"};
  }
  // What cannot be flushed any more must not be taken either.
  return metadata_.health();
}

base::FeatureLevel StoreImpl::feature_level() const { return metadata_.state()->feature_level; }

Result<> StoreImpl::log_health() const {
  if (auto problem = log_problem()) return *std::move(problem);
  return health();
}

Result<> StoreImpl::takes_events() const {
  TRY(health());
  if (auto problem = log_problem()) return *std::move(problem);
  if (auto refusal = overload()) return *std::move(refusal);
  return {};
}

std::optional<Trouble> StoreImpl::trouble() const {
  if (const auto healthy = log_health(); !healthy) return Trouble{kLogFails, healthy.error()};
  if (auto fenced = lease_.takeover()) return Trouble{kTakenOver, *std::move(fenced)};
  if (auto full = staging_overload()) return Trouble{kUploadsWait, *std::move(full)};
  if (auto full = disk_.refusal(options_.clock->monotonic()))
    return Trouble{kDiskFull, *std::move(full)};
  return std::nullopt;
}

// Appends are tried all the same, and one that succeeds ends it. Where nobody tries, because the
// store says that it takes nothing, it is forgotten after a while.
std::optional<Error> StoreImpl::log_problem() const {
  // A busy disk may take seconds; one that is away (a network volume, a dying drive) says nothing.
  constexpr std::chrono::seconds kDiskPatience{10};
  if (commits_->writing_for() > kDiskPatience)
    return Error{ErrorCode::kUnavailable,
                 "the disk is not completing writes to the log in " + wal_directory(options_),
                 "retry with the same batch id; check the disk: I/O is hanging"};
  constexpr std::int64_t kRemembered = 10'000'000'000;
  const std::int64_t failed = last_log_failure_;
  if (failed == kNever || now_ns() - failed > kRemembered) return std::nullopt;
  const base::MutexLock lock(mutex_);
  return log_failure_;
}

StoreStats StoreImpl::stats() const {
  StoreStats stats;
  stats.appended_batches = counters_.batches;
  stats.appended_events = counters_.events;
  stats.appended_bytes = counters_.bytes;
  stats.duplicate_batches = counters_.duplicates;
  stats.refused_batches = counters_.refused;
  stats.wal_bytes = wal_->size_bytes();
  stats.wal_files = wal_->file_count();
  stats.wal_queue_bytes = wal_queue_bytes();
  const SyncStats syncs = commits_->sync_stats();
  stats.wal_syncs = syncs.syncs;
  stats.wal_sync_time = syncs.time;
  stats.wal_sync_time_max = syncs.time_max;
  stats.wal_write_running = commits_->write_timer().running_for();
  stats.wal_sync_running = commits_->sync_timer().running_for();
  stats.wal_unsynced_age = syncs.unsynced_age;
  const TailSize tail = tail_.size();
  stats.memtable_events = tail.events;
  stats.memtable_bytes = tail.bytes;
  stats.retry_id_bytes = tail.ids * DedupOptions::kIdBytes;
  stats.retry_id_index_bytes = tail_.id_index_bytes();
  stats.replication_buffer_bytes = recent_.bytes();
  stats.memtable_batches = tail.batches;
  stats.parked_bytes = parking_->size_bytes();
  stats.flushes = uploader_.flushes();
  stats.flush_failures = flusher_.failures();
  stats.upload_failures = uploader_.failures();
  stats.deletion_failure = garbage_.failure();
  if (const auto problem = flusher_.problem()) stats.flush_problem = problem->message;
  if (const auto problem = uploader_.problem()) {
    stats.upload_problem = problem->message;
    stats.upload_advice = problem->suggestion;
  }
  const StagedSize staged = tail_.staged_size();
  stats.staged_segments = staged.segments;
  stats.staged_events = staged.events;
  stats.staged_bytes = staged.bytes;
  if (staged.oldest) stats.staged_oldest = options_.clock->monotonic() - *staged.oldest;
  stats.unflushed_oldest = unflushed_age_.observe(tail_.status(), options_.clock->monotonic());
  stats.compactions = compactor_.compactions();
  stats.compaction_failures = compactor_.failures();
  if (const auto problem = compactor_.problem()) stats.compaction_problem = problem->message;
  const MergeBacklog::Size backlog = compactor_.backlog();
  stats.compaction_backlog_segments = backlog.segments;
  stats.compaction_backlog_age = backlog.age;
  stats.is_compaction_behind = backlog.age >= compactor_.deadlines().problem;
  stats.dropped_segments = expiry_.dropped_segments();
  stats.deleted_objects = garbage_.deleted();
  stats.manifest_bytes = metadata_.state()->segments.estimated_bytes();
  stats.manifest_bytes_max = options_.bucket.manifest_bytes_max;
  stats.manifest_written_bytes = manifest_.total_bytes();
  stats.manifest_warning = manifest_warning();
  return stats;
}

void StoreImpl::stop() {
  stopping_ = true;
  {
    const base::MutexLock lock(mutex_);
    if (stopped_) return;
    stopped_ = true;
    wake_.notify_all();
  }
  rate_.stop();
  uploader_.stop();
  if (flush_thread_.joinable()) flush_thread_.join();
  if (upload_thread_.joinable()) upload_thread_.join();
  if (maintenance_thread_.joinable()) maintenance_thread_.join();
  if (manifest_thread_.joinable()) manifest_thread_.join();
  if (lineage_thread_.joinable()) lineage_thread_.join();
  if (lease_thread_.joinable()) lease_thread_.join();
  if (parking_thread_.joinable()) parking_thread_.join();
  commits_->stop();
  disk_watch_->stop();
  // Nobody will tell them any more.
  if (is_replicated())
    run(refusals(tail_.end_all(), Error{ErrorCode::kUnavailable, "the store is stopping"}));
}

}  // namespace lynxdb::storage
