// The part of every partition that is not in the manifest yet, and the point where it is joined
// with the manifest: a read view takes the metadata state, the staged flushes that it does not
// have, and the memtables behind them in one step, so no event is seen twice or missed while a
// flush is staged or committed.
//
// A store that is replicated keeps events in memory until their flush is committed, not only until
// it is staged: another node may lead, and flush, before that.
#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/mutex.h"
#include "storage/store/dedup_snapshot.h"
#include "storage/store/id_run_file.h"
#include "storage/store/partition_log.h"
#include "storage/store/pins.h"
#include "storage/store/read_view.h"
#include "storage/store/staging.h"
#include "storage/store/wal/log_index.h"

namespace lynxdb::storage {

using PartitionLogs = std::map<PartitionId, PartitionLog>;

// Of the events in memory.
std::size_t memory_bytes(const PartitionLogs& logs);
// The partition that has most of them; null when there is none.
PartitionLog* fullest(PartitionLogs& logs);

// What is to become of an append.
struct Admission {
  std::optional<Result<Appended>> answer;  // Decided already.
  bool waits = false;                      // Another batch decides; `then` will be called.
  // Otherwise it has begun and must be placed or abandoned: its epoch, its keys and the rows that
  // are left out.
  PendingAppend pending;
};

// Those events of one partition that are committed and not staged.
struct FrozenPartition {
  PartitionId partition;
  LeaderEpoch leader_epoch = 0;
  OffsetRange offsets;
  std::vector<TailBatchPtr> batches;
};

struct StagedSize {
  std::uint64_t flushes = 0;
  std::uint64_t segments = 0;
  std::uint64_t events = 0;
  std::uint64_t bytes = 0;
  std::optional<base::Clock::Monotonic> oldest;  // When it was staged, or found at the start.
};

// Of the memtables.
struct TailSize {
  std::uint64_t events = 0;            // Committed, of partitions led here.
  std::uint64_t bytes = 0;             // In memory.
  std::uint64_t led_bytes = 0;         // Of partitions led here.
  std::uint64_t led_parked_bytes = 0;  // What is parked of these, as it was in memory.
  std::uint64_t batches = 0;
  std::uint64_t ids = 0;  // That recognise retries.
};

// Thread-safe. Nothing is read or written while the lock is held.
class Tail {
 public:
  // `options` must outlive it. `staged`: oldest first, from where the manifest ends to where the
  // memtables begin.
  Tail(metadata::MetadataStore& metadata, const StoreOptions& options, PartitionLogs partitions,
       std::vector<StagedFlushPtr> staged);

  bool has(PartitionId partition) const EXCLUDES(mutex_);
  OffsetEnds log_ends() const EXCLUDES(mutex_);
  OffsetEnds flushed_offsets() const EXCLUDES(mutex_);
  std::vector<PartitionStatus> status() const EXCLUDES(mutex_);
  std::map<PartitionId, replication::Restored> restored() const EXCLUDES(mutex_);
  TailSize size() const EXCLUDES(mutex_);
  StagedSize staged_size() const EXCLUDES(mutex_);
  // Of appends that have their place and no answer.
  std::size_t waiting_bytes() const { return waiting_bytes_.load(); }

  // --- Appends.

  // Looks for duplicates, then begins the append. `overload` refuses new work, not retries of what
  // is done. `then` is called, by whoever ends the other batch, when the admission waits.
  // An empty `then` is not kept: try again later.
  Admission admit(const AppendRequest& request, std::optional<Error> overload, const Then& then)
      EXCLUDES(mutex_);
  // It got no place: as if it had never come. Returns who waited for it.
  Answers abandon(const PendingAppend& append) EXCLUDES(mutex_);
  // It has its place; its caller waits from now on.
  LogEntry place(PendingAppend append, const Place& place) EXCLUDES(mutex_);

  // --- The log.

  // A change that is queued next; a partition that is not known begins.
  void queue(LogEntry& entry) EXCLUDES(mutex_);
  // These entries are in the log. Returns where its partitions end now, and who is to be taken
  // again.
  struct Written {
    std::vector<LogEnd> ends;
    std::vector<Then> then;
  };
  Written written(std::span<const LogEntry> entries) EXCLUDES(mutex_);
  // These, the newest that were placed, never will be.
  Answers fail(std::span<const LogEntry> entries) EXCLUDES(mutex_);
  // Joins small batches; a little at a time, without holding up readers.
  void merge_small_batches(PartitionId partition) EXCLUDES(mutex_);
  // Parks the oldest events of the partition that has most in memory. False: there is too little
  // to be worth it. Errors: kIo; nothing has changed.
  Result<bool> park_some(Parking& parking) EXCLUDES(mutex_);
  // When a flush, of whatever node, last made memory free; at first, when this began.
  base::Clock::Monotonic last_freed() const EXCLUDES(mutex_);

  // --- Decisions (replicated_log.h).

  Answers commit(PartitionId partition, LeaderEpoch epoch, Offset high_watermark) EXCLUDES(mutex_);
  Answers end_leadership(PartitionId partition) EXCLUDES(mutex_);
  // Whoever waits for anything, anywhere.
  Answers end_all() EXCLUDES(mutex_);
  // The copy that is there now, if there is one, will be removed by an entry of the log.
  void forsake(PartitionId partition) EXCLUDES(mutex_);

  // --- Reading and flushing.

  ReadView read_view(const RetentionBorder& border, Pins& pins) EXCLUDES(mutex_);
  Result<TailSlice> read_tail(PartitionId partition, Offset flushed, Offset wanted_from = 0)
      EXCLUDES(mutex_);
  // What is committed and not staged, for a store that is alone.
  std::map<PartitionId, Flushable> flushable() const EXCLUDES(mutex_);
  // These events, as far as memory begins with them, cut off from what comes later. Of more than
  // about `bytes_max` only the oldest.
  std::vector<FrozenPartition> freeze(const std::map<PartitionId, Flushable>& flushable,
                                      std::size_t bytes_max) EXCLUDES(mutex_);
  // The events of the last freeze() are in these segments. Alone: from now on they are read there,
  // and their memory is free.
  void stage(StagedFlushPtr flush) EXCLUDES(mutex_);
  // The oldest flush cannot be committed any more; its events are still in memory.
  void drop_staged() EXCLUDES(mutex_);
  // What is not committed, oldest first.
  std::vector<StagedFlushPtr> staged() const EXCLUDES(mutex_);
  // The metadata says that everything below these offsets is in segments of the manifest.
  void flushed(const metadata::StatePtr& state) EXCLUDES(mutex_);
  // What must outlive the files of the log; `starts`: where logs will start without them.
  DedupSnapshots snapshots(const OffsetEnds& starts) const EXCLUDES(mutex_);
  void trimmed(PartitionId partition, Offset start) EXCLUDES(mutex_);
  std::string dedup_below(PartitionId partition, Offset start) const EXCLUDES(mutex_);
  // Adds the ids of the batches that begin at `offsets`, with their run_key().
  void collect_ids(PartitionId partition, OffsetRange offsets, std::vector<KnownId>& out)
      EXCLUDES(mutex_);
  // Admissions look there too, and memory may let go of the ids that they hold.
  void set_id_runs(IdRunFilesPtr runs) EXCLUDES(mutex_);
  std::size_t id_index_bytes() const EXCLUDES(mutex_);

 private:
  PartitionLog& log(PartitionId partition) REQUIRES(mutex_) { return partitions_.at(partition); }
  PartitionLog* find(PartitionId partition) REQUIRES(mutex_);
  // Decodes the oldest records that came from a leader. False: there are none.
  bool decode_some(PartitionId partition) EXCLUDES(mutex_, decode_mutex_);
  std::vector<PartitionId> partitions_with_slices() const EXCLUDES(mutex_);
  bool leads_encoded(PartitionId partition) EXCLUDES(mutex_);
  // Readers call these first, so that a new leader decodes once, and outside the lock.
  void decode_if_led(PartitionId partition) EXCLUDES(mutex_);
  void decode_led() EXCLUDES(mutex_);
  void count(const Answers& answers);
  Admission decide(const AppendRequest& request, const DedupWindows& archived,
                   std::optional<Error> overload, const Then& then) REQUIRES(mutex_);
  // Keeps memory within the limits of DedupOptions.
  void forget_oldest_ids() REQUIRES(mutex_);
  static std::size_t flush_share(const PartitionLog& log, std::size_t bytes, std::size_t bytes_max);
  void add_staged(const metadata::State& state, std::vector<StagedSegmentPtr>& out) const
      REQUIRES(mutex_);

  metadata::MetadataStore& metadata_;
  const bool replicated_;
  const DedupOptions dedup_;
  const StoreOptions& options_;
  const DedupWindows no_ids_{dedup_};
  const base::Clock& clock_;
  std::atomic<std::size_t> waiting_bytes_{0};
  base::Mutex decode_mutex_;  // Taken before mutex_.
  mutable base::Mutex mutex_;
  metadata::StatePtr state_ GUARDED_BY(mutex_);  // The newest that flushed() has seen.
  PartitionLogs partitions_ GUARDED_BY(mutex_);
  IdRunFilesPtr id_runs_ GUARDED_BY(mutex_) = std::make_shared<const IdRunFiles>();
  bool has_too_many_ids_ GUARDED_BY(mutex_) = false;  // That are in no run yet.
  std::map<PartitionId, std::uint64_t> removals_ GUARDED_BY(mutex_);
  std::deque<StagedFlushPtr> staged_ GUARDED_BY(mutex_);
  base::Clock::Monotonic last_freed_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::storage
