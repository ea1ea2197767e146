// From staged segments to the manifest: uploads what is staged, oldest first, commits each flush in
// one metadata command, and only then trims the log.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "storage/store/id_archive.h"
#include "storage/store/segment_builder.h"
#include "storage/store/staging.h"
#include "storage/store/tail.h"
#include "storage/store/wal/wal.h"

namespace lynxdb::storage {

// Thread-safe; one flush after the other.
class Uploader {
 public:
  // `ready`: whether flushes may be committed now.
  Uploader(const SegmentContext& context, metadata::MetadataStore& metadata, Tail& tail, Wal& wal,
           Replicator& replicator, std::function<Result<>()> ready)
      : context_(context),
        metadata_(metadata),
        tail_(tail),
        wal_(wal),
        replicator_(replicator),
        ready_(std::move(ready)),
        ids_(context, metadata, tail) {
    ids_.start(/*has_log=*/wal.size_bytes() > io::kLogHeaderBytes);
  }

  // Everything staged before the call is committed afterwards; on an error the flush that failed
  // and those behind it stay staged. In a cluster a flush that can never be committed, because its
  // partitions are led elsewhere now, is dropped: its events are in memory and in the log. The log
  // is trimmed. Errors: those of the object store, kCancelled after stop(), kConflict, kIo.
  Result<> upload_staged() EXCLUDES(mutex_);
  // Removes all closed log files whose events are flushed, however little that frees. Errors: kIo.
  Result<> trim_log_now() EXCLUDES(mutex_);
  // The next segment is not begun any more.
  void stop() { stopped_ = true; }

  std::uint64_t flushes() const { return flushes_.load(); }
  std::uint64_t failures() const { return failures_.load(); }
  // Why the last try failed; nothing once one has succeeded.
  std::optional<Error> problem() const EXCLUDES(problem_mutex_);

 private:
  bool is_replicated() const { return context_.options.replicator != nullptr; }
  Result<> commit(const StagedFlush& flush) REQUIRES(mutex_);
  Result<> commit_in_cluster(const StagedFlush& flush) REQUIRES(mutex_);
  void end(const StagedFlush& flush, bool is_committed) REQUIRES(mutex_);
  Result<> upload(const StagedFlush& flush) REQUIRES(mutex_);
  Result<> upload(const StagedSegment& segment) const;
  void report(const Result<>& done) EXCLUDES(problem_mutex_);
  void trim_log() REQUIRES(mutex_);
  Result<> try_trim_log(bool is_forced = false) REQUIRES(mutex_);

  const SegmentContext& context_;
  metadata::MetadataStore& metadata_;
  Tail& tail_;
  Wal& wal_;
  Replicator& replicator_;
  const std::function<Result<>()> ready_;
  std::atomic<bool> stopped_{false};
  std::atomic<std::uint64_t> flushes_{0};
  std::atomic<std::uint64_t> failures_{0};
  base::Mutex mutex_;  // Held during uploads.
  IdArchive ids_ GUARDED_BY(mutex_);
  // For each segment of the oldest flush, 1 if it need not be uploaded again after a failure.
  std::vector<std::uint8_t> uploaded_ GUARDED_BY(mutex_);
  base::Clock::Monotonic upload_began_ GUARDED_BY(mutex_);
  std::uint64_t snapshot_bytes_ GUARDED_BY(mutex_) = 0;  // Of the retry ids written last.
  mutable base::Mutex problem_mutex_;
  std::optional<Error> problem_ GUARDED_BY(problem_mutex_);
};

}  // namespace lynxdb::storage
