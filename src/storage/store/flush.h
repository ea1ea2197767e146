// From memtable to staged segments: after that their memory is free, and what is left to do is to
// upload them (uploader.h).
#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "storage/store/flush_pace.h"
#include "storage/store/options.h"
#include "storage/store/row_order.h"
#include "storage/store/segment_builder.h"
#include "storage/store/staging.h"
#include "storage/store/tail.h"
#include "storage/store/wal/wal.h"

namespace lynxdb::storage {

// One segment to be: rows of the frozen batches.
struct FlushPart {
  std::string index;
  std::string bucket;
  std::vector<RowRef> rows;
};

// Splits the rows by index and time bucket; days or hours that hold few rows stay together when
// there are very many of them, so that a few wild times cannot ask for thousands of segments.
std::vector<FlushPart> split_by_index_and_time(std::span<const TailBatchPtr> batches,
                                               TimeBucket bucket);

// Thread-safe; flushes one after the other.
class Flusher {
 public:
  // `next_number`: of the next staged flush.
  Flusher(const SegmentContext& context, const metadata::MetadataStore& metadata, Tail& tail,
          Wal& wal, Replicator& replicator, FlushPace& pace, std::uint64_t next_number)
      : context_(context),
        metadata_(metadata),
        tail_(tail),
        wal_(wal),
        replicator_(replicator),
        pace_(pace),
        next_number_(next_number) {}

  // Everything committed before the call is in staged segments afterwards (or further). On an error
  // as much as before, or some more. In a cluster: what may be flushed here, unless a flush is
  // still on its way. Errors: kIo.
  Result<> stage() EXCLUDES(mutex_);

  std::uint64_t failures() const { return failures_.load(); }
  // How many indexes had only a few events in the last flush.
  std::size_t quiet_indexes() const { return quiet_indexes_.load(); }
  // Why the last flush failed; nothing once one has succeeded.
  std::optional<Error> problem() const EXCLUDES(problem_mutex_) {
    const base::MutexLock lock(problem_mutex_);
    return problem_;
  }

 private:
  void report(const Result<>& staged) EXCLUDES(problem_mutex_);
  // Of what is committed as much as goes at once. True: that was all.
  Result<bool> stage_some() REQUIRES(mutex_);
  std::size_t segments_max(std::size_t partitions) const;
  // False: it would be more segments than one command can name, and nothing was done; unless there
  // is no less that could be flushed.
  Result<bool> stage_frozen(const std::vector<FrozenPartition>& frozen, bool is_least)
      REQUIRES(mutex_);
  bool is_replicated() const { return context_.options.replicator != nullptr; }
  Result<> sync_log(std::uint64_t written_bytes) REQUIRES(mutex_);
  // So that the next process adopts the flush. Returns the manifest's path.
  Result<std::string> keep(const metadata::CommitFlush& command) REQUIRES(mutex_);
  Result<> build_all(std::span<const TailBatchPtr> batches, std::span<FlushPart> parts,
                     std::vector<StagedSegmentPtr>& segments);
  std::size_t threads() const;
  // `on_rows` is told how many of them are encoded.
  Result<StagedSegmentPtr> build(std::span<const TailBatchPtr> batches, const FlushPart& part,
                                 const std::function<void(std::size_t)>& on_rows);

  const SegmentContext& context_;
  const metadata::MetadataStore& metadata_;
  Tail& tail_;
  Wal& wal_;
  Replicator& replicator_;
  FlushPace& pace_;
  std::atomic<std::uint64_t> failures_{0};
  std::atomic<std::size_t> quiet_indexes_{0};
  base::Mutex mutex_;  // Held during a whole flush.
  std::uint64_t next_number_ GUARDED_BY(mutex_);
  mutable base::Mutex problem_mutex_;
  std::optional<Error> problem_ GUARDED_BY(problem_mutex_);
};

}  // namespace lynxdb::storage
