#include "storage/store/uploader.h"

#include <algorithm>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "consensus/metadata/views.h"
#include "platform/base/parallel.h"
#include "platform/base/rare_path.h"
#include "storage/segment/log_positions.h"
#include "storage/store/dedup_snapshot.h"
#include "storage/store/recovery.h"

namespace lynxdb::storage {
namespace {

bool lacks_log_positions(const StagedSegmentPtr& staged) {
  const auto& reader = staged->reader();
  return !reader->footer().row_groups.empty() &&
         std::ranges::count(reader->field_names(0), segment::kLogOffset) == 0;
}

// Only a backfill counts events that lack their log positions.
Result<> rebuild_all_views(metadata::MetadataStore& store, std::int64_t now_ns) {
  constexpr int kAttemptsMax = 16;
  for (int attempt = 1;; ++attempt) {
    const metadata::StatePtr state = store.state();
    std::vector<metadata::RecordChange> changes;
    for (metadata::View& view : TRY(metadata::stored_views(state->records))) {
      view.rebuild(view.newest().queries, now_ns);
      changes.push_back(put_view(view));
    }
    const auto stored = metadata::change_records(store, std::move(changes));
    if (stored) return {};
    if (stored.error().code != ErrorCode::kConflict || attempt == kAttemptsMax)
      return stored.error();
  }
}

// A small segment takes a request's latency and hardly any bandwidth or memory.
constexpr std::uint64_t kSmallSegmentBytes = std::uint64_t{2} << 20U;
constexpr std::size_t kUploadsAtOnce = 16;
constexpr std::size_t kUploadsPerThread = 3;

// A log file that holds this much is closed after a flush, so that it can be removed after one.
constexpr std::uint64_t kRotateBytes = std::uint64_t{2} << 20U;

// Every trim rewrites the snapshot of retry ids. A large one waits until the trim frees twice its
// size, so that it adds at most half to what the log writes.
bool is_worth_trimming(const std::vector<WalFile>& files, std::uint64_t snapshot_bytes) {
  constexpr std::uint64_t kSmallSnapshotBytes = std::uint64_t{1} << 20U;
  std::uint64_t bytes = 0;
  for (const WalFile& file : files) bytes += file.size_bytes;
  return snapshot_bytes < kSmallSnapshotBytes || bytes >= 2 * snapshot_bytes;
}

bool is_filling_up(const DiskOptions& disk) {
  if (!disk.measure) return false;
  const auto space = disk.measure();
  return space && space->free_bytes < space->total_bytes / 100 * (100 - disk.resume_percent);
}

}  // namespace

Result<> Uploader::upload_staged() {
  const base::MutexLock lock(mutex_);
  if (metadata_.state()->feature_level >= base::FeatureLevel::kLevel11) wal_.note_oldest_file();
  for (const StagedFlushPtr& flush : tail_.staged()) {
    auto done = ready_();
    if (done) done = is_replicated() ? commit_in_cluster(*flush) : commit(*flush);
    report(done);
    if (!done) return std::move(done).error().in("upload");
    trim_log();
  }
  if (is_replicated()) trim_log();  // Others flush, too.
  if (!stopped_) ids_.maintain();
  return {};
}

Result<> Uploader::commit(const StagedFlush& flush) {
  TRY(upload(flush));
  const metadata::StatePtr state = TRY(metadata_.propose(TRY(ids_.with_ids(flush.command()))));
  tail_.flushed(state);
  end(flush, true);
  return {};
}

// Offsets and epochs only grow: once they are not as the flush expects, it is in the manifest, or
// never will be, however often and late it was proposed.
Result<> Uploader::commit_in_cluster(const StagedFlush& flush) {
  if (flush.is_open_in(*metadata_.state())) {
    TRY(upload(flush));
    auto proposed = metadata_.propose(TRY(ids_.with_ids(flush.command())));
    if (!proposed && proposed.error().code != ErrorCode::kConflict &&
        flush.is_open_in(*metadata_.state())) {
      return std::move(proposed).error();
    }
  }
  const metadata::StatePtr state = metadata_.state();
  const bool is_committed = flush.has_segments_in(*state);
  if (!is_committed && flush.is_open_in(*state))
    return Error{ErrorCode::kConflict, "the metadata refuses a flush, and not for its offsets"};
  tail_.flushed(state);
  tail_.drop_staged();
  end(flush, is_committed);
  return {};
}

void Uploader::end(const StagedFlush& flush, bool is_committed) {
  uploaded_.clear();
  // After a crash in here the next start sees that the flush is committed.
  if (!flush.manifest_path().empty())
    (void)context_.files.remove(flush.manifest_path()).has_value();
  for (const StagedSegmentPtr& segment : flush.segments()) segment->set_disposable();
  if (!is_committed) {
    base::reached<"flush: dropped after a change of leader">();
    context_.options.log(Severity::kInfo, "a flush was dropped: partitions changed their leader");
    return;
  }
  ++flushes_;
  if (!metadata::view_records(metadata_.state()->records).empty() &&
      std::ranges::any_of(flush.segments(), lacks_log_positions))
    if (const Result<> started = rebuild_all_views(metadata_, context_.options.clock->wall_ns());
        !started)
      context_.options.log(
          Severity::kWarning,
          "materialised views may miss the events of a flush that began before the "
          "feature level rose; run `lynxdb mv backfill` for each view: " +
              started.error().message);
  context_.options.log(Severity::kInfo,
                       fmt::format("flushed {} events into {} segments, {} bytes", flush.rows(),
                                   flush.segments().size(), flush.size_bytes()));
}

// A repeated upload replaces an object by the same bytes.
Result<> Uploader::upload(const StagedFlush& flush) {
  const auto now = context_.options.clock->monotonic();
  // Other nodes know nothing of this flush, and take old objects that nobody names for orphans.
  if (is_replicated() && now - upload_began_ >= context_.options.orphan_age / 2) uploaded_.clear();
  if (std::ranges::count(uploaded_, 1) == 0) upload_began_ = now;
  uploaded_.resize(flush.segments().size());
  std::vector<std::size_t> small;
  for (std::size_t i = 0; i < uploaded_.size(); ++i) {
    if (uploaded_[i] != 0) continue;
    if (flush.segments()[i]->entry().size_bytes <= kSmallSegmentBytes) {
      small.push_back(i);
      continue;
    }
    TRY(upload(*flush.segments()[i]));
    uploaded_[i] = 1;
  }
  const std::span<std::uint8_t> uploaded = uploaded_;
  const std::size_t threads = std::min(small.size() / kUploadsPerThread, kUploadsAtOnce);
  return base::run_in_parallel(small.size(), threads, [&](std::size_t i) -> Result<> {
    TRY(upload(*flush.segments()[small[i]]));
    uploaded[small[i]] = 1;
    return {};
  });
}

Result<> Uploader::upload(const StagedSegment& segment) const {
  if (stopped_) return Error{ErrorCode::kCancelled, "the store is stopping"};
  const auto file = TRY(context_.files.open(segment.path(), io::OpenMode::kRead));
  // It may have lain here for long, and the store can only be asked for what it was given.
  auto checked = check_staged_file(*file, segment.entry());
  if (!checked) {
    Error damage = std::move(checked).error().in(segment.path());
    damage.suggestion = "check the disk, then start the server again: it reads the log instead";
    return damage;
  }
  return context_.objects.put_file(segment.entry().object_key, *file);
}

void Uploader::report(const Result<>& done) {
  bool was_failing = false;
  {
    const base::MutexLock lock(problem_mutex_);
    was_failing = problem_.has_value();
    problem_.reset();
    if (!done) problem_ = done.error();
  }
  if (!done) {
    base::reached<"flush: upload or commit failed">();
    ++failures_;
    context_.options.log(Severity::kError, "upload: " + done.error().message);
  } else if (was_failing) {
    context_.options.log(Severity::kInfo, "uploads resumed");
  }
}

std::optional<Error> Uploader::problem() const {
  const base::MutexLock lock(problem_mutex_);
  return problem_;
}

// --- Trimming ------------------------------------------------------------------------------------

void Uploader::trim_log() {
  auto trimmed = try_trim_log();
  // The log is longer than it needs to be until the next flush.
  if (!trimmed)
    context_.options.log(Severity::kWarning, "trim of the log: " + trimmed.error().message);
}

Result<> Uploader::trim_log_now() {
  const base::MutexLock lock(mutex_);
  return try_trim_log(/*is_forced=*/true);
}

Result<> Uploader::try_trim_log(bool is_forced) {
  // Without room for a new file the old ones can go all the same.
  Result<> rotated;
  if (wal_.current_file_bytes() >= kRotateBytes) rotated = wal_.rotate();
  const std::vector<WalFile> files = wal_.flushed_files(replicator_.trimmable());
  if (files.empty()) return rotated;
  if (!is_forced && !is_worth_trimming(files, snapshot_bytes_) &&
      !is_filling_up(context_.options.disk))
    return rotated;
  const OffsetEnds starts = wal_.starts_without(files);
  const DedupSnapshots snapshots = tail_.snapshots(starts);
  // These files may be unneeded only because of a truncation, reset or removal. If a power cut took
  // that record, the log would seem to lack its beginning.
  if (is_replicated() && wal_.unsynced_bytes() > 0) TRY(wal_.sync_aside());
  TRY(write_dedup_snapshot(context_.files, wal_directory(context_.options), snapshots));
  snapshot_bytes_ = 0;
  for (const auto& [partition, snapshot] : snapshots)
    snapshot_bytes_ += snapshot.batches.size() + snapshot.events.size();
  auto removed = wal_.remove(files);
  // When a file stays, too: others may be gone, and the next snapshot must say so. Events in front
  // of a log's start do no harm.
  for (const auto& [partition, start] : starts) {
    tail_.trimmed(partition, start);
    replicator_.trimmed(partition, start);
  }
  TRY(std::move(removed));
  return rotated;
}

}  // namespace lynxdb::storage
