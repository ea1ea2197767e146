// The write-ahead log of a node: batches of all its partitions, in the order in which they were
// taken, in files of about `file_bytes_max` (docs/formats/wal.md).
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "consensus/replication/types.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "platform/io/file.h"
#include "platform/io/record_log.h"
#include "storage/store/options.h"
#include "storage/store/wal/log_index.h"
#include "storage/store/wal/log_reader.h"
#include "storage/store/wal/wal_record.h"
#include "storage/store/wal/wal_span.h"

namespace lynxdb::storage {

// A record on its way into the log, and what it does to the log of its partition.
struct WalWrite {
  std::uint8_t type = kBatchRecord;
  metadata::PartitionId partition;
  metadata::OffsetRange offsets;  // A batch's; where a truncated log ends.
  std::string_view bytes;
  // The batches of a shared record, instead of `partition` and `offsets`.
  std::vector<std::pair<metadata::PartitionId, metadata::OffsetRange>> slices{};
};

struct WalFile {
  std::string path;
  std::uint64_t number = 0;  // Of its first record.
  std::uint64_t size_bytes = 0;
};

// What sees the log when it is read at the start, oldest record first.
struct WalVisitor {
  // An error ends the replay.
  std::function<Result<>(const WalRecord&)> visit;
  // Files are missing between those that were read and those that come: these were removed, and a
  // power loss has brought them back. True: forget what they said. False: the gap is damage, and
  // the log ends before it. Empty: they count.
  std::function<bool()> gap = {};
  // Every now and then: bytes that were read, and all there are. Empty: nobody asks.
  std::function<void(std::uint64_t, std::uint64_t)> progress = {};
  // A missing file is only logged, because other replicas have its records.
  bool is_replica = false;
};

// Thread-safe, but append and rotate wait for each other.
class Wal {
 public:
  // Reads the log, then goes on behind it: a torn or holed tail is cut off. Errors: kCorruption for
  // a missing file or other damage before an intact record (unless accept_damage: then the log is
  // cut there, and what follows kept aside under names that end in .damaged), kIo, the visitor's.
  static Result<std::unique_ptr<Wal>> open(io::FileSystem& files, std::string directory,
                                           const WalOptions& options, bool accept_damage,
                                           const Log& log, const WalVisitor& visitor);

  // Given to the operating system: survives the process. On failure none of `records` is in the
  // log, and it may be tried again unless broken().
  Result<> append(std::span<const WalWrite> records) EXCLUDES(mutex_);
  // Survives power loss, all that was appended before the call. Failure breaks the log.
  Result<> sync() EXCLUDES(mutex_);
  // The same without keeping appends waiting.
  Result<> sync_aside() EXCLUDES(aside_mutex_, mutex_);
  // Goes on in a new file; the old one is synced. Appends wait for that sync, but not for one that
  // was running already.
  Result<> rotate() EXCLUDES(aside_mutex_, mutex_);

  // Whole batches of a partition's log, from `offsets.begin` up to `offsets.end`, about
  // `bytes_max`, or the end of the reader's window; at least one. kNotFound: the first of them is
  // not in the log (any more). kCorruption, kIo.
  Result<std::vector<replication::Batch>> read(metadata::PartitionId partition,
                                               metadata::OffsetRange offsets,
                                               std::size_t bytes_max) const EXCLUDES(mutex_);
  // Of the run that holds `offset`.
  std::optional<LogPosition> position(metadata::PartitionId partition,
                                      metadata::Offset offset) const EXCLUDES(mutex_);
  // What the log holds of a partition.
  std::optional<metadata::OffsetRange> offsets(metadata::PartitionId partition) const
      EXCLUDES(mutex_);

  // The store has applied all that was appended. Until then, a trim would save the state from
  // before a reset, truncation or removal, and remove its record.
  void applied() { unapplied_file_ = kNoFile; }
  // The oldest files, as long as they hold nothing but batches below `flushed` and other records
  // that are applied(); never the one that is written.
  std::vector<WalFile> flushed_files(const OffsetEnds& flushed) const EXCLUDES(mutex_);
  // Where logs will start without these files: of partitions that lose batches.
  OffsetEnds starts_without(std::span<const WalFile> files) const EXCLUDES(mutex_);
  // Removes files that flushed_files named.
  Result<> remove(std::span<const WalFile> files) EXCLUDES(mutex_);

  // From feature level 11, when no release that trims without a note can open the log any more.
  void note_oldest_file() EXCLUDES(span_mutex_, mutex_);
  // Whether open() found a file missing, and went on.
  bool had_lost_files() const { return had_lost_files_; }
  // Nothing can be appended until the process starts again.
  bool broken() const { return broken_.load(); }
  // Whether open() cut off bytes that were no whole record.
  bool had_torn_end() const { return had_torn_end_; }
  // Since this process began.
  std::uint64_t written_bytes() const { return written_total_.load(); }
  std::uint64_t synced_bytes() const { return synced_total_.load(); }
  std::uint64_t unsynced_bytes() const {
    const std::uint64_t synced = synced_total_.load();  // First: it never passes the other.
    return written_total_.load() - synced;
  }
  std::uint64_t current_file_bytes() const EXCLUDES(mutex_);
  // These two never wait for the disk.
  std::uint64_t size_bytes() const { return size_bytes_; }
  std::size_t file_count() const { return file_count_; }
  // As WalFile::number.
  std::uint64_t oldest_file_number() const EXCLUDES(mutex_);
  std::uint64_t newest_file_number() const EXCLUDES(mutex_);

 private:
  static constexpr std::uint64_t kNoFile = UINT64_MAX;

  Wal(io::FileSystem& files, std::string directory, const WalOptions& options,
      std::vector<WalFile> closed, WalFile current, LogIndex index, io::RecordLogWriter writer,
      std::shared_ptr<io::File> sync_handle);

  Result<> append_records(std::span<const WalWrite> writes) EXCLUDES(mutex_);
  Result<> rotate_file() EXCLUDES(aside_mutex_, mutex_);
  // Brings the note of the files up to date, without those up to `removed`.
  Result<> note_span(std::uint64_t removed = 0) EXCLUDES(span_mutex_, mutex_);
  void publish_size() REQUIRES(mutex_);
  Result<> write_records(std::span<const io::RecordParts> records) REQUIRES(mutex_);
  Result<> write_durable_mark() REQUIRES(mutex_);
  Result<> sync_locked() REQUIRES(mutex_);
  Result<> rotate_locked() REQUIRES(mutex_);
  Result<> begin_file(const std::string& path, std::uint64_t number) REQUIRES(mutex_);
  Result<> open_window(const LogRun& run) const REQUIRES(reader_mutex_) EXCLUDES(index_mutex_);
  void note(std::span<const WalWrite> records, std::uint64_t begin_bytes) REQUIRES(mutex_)
      EXCLUDES(index_mutex_);

  io::FileSystem& files_;
  const std::string directory_;
  const WalOptions options_;
  std::atomic<bool> broken_{false};
  bool had_torn_end_ = false;    // Set once, by open().
  bool had_lost_files_ = false;  // Likewise.
  std::atomic<bool> notes_oldest_{false};
  std::atomic<bool> has_new_file_{false};  // An append has begun it, and is to note it.
  // Of this process; both only grow.
  std::atomic<std::uint64_t> written_total_{0};
  std::atomic<std::uint64_t> synced_total_{0};
  std::atomic<std::uint64_t> size_bytes_{0};
  std::atomic<std::size_t> file_count_{0};
  std::atomic<std::uint64_t> unapplied_file_{kNoFile};  // As WalFile::number.

  base::Mutex span_mutex_;  // Taken before mutex_.
  WalSpan span_ GUARDED_BY(span_mutex_);
  std::uint64_t removed_ GUARDED_BY(span_mutex_) = 0;  // The newest file that is, or may be.
  // The system tells only one of two syncs through the same handle that they failed.
  base::Mutex aside_mutex_;
  mutable base::Mutex mutex_;  // Held during writes, and during syncs but for sync_aside.
  std::vector<WalFile> closed_ GUARDED_BY(mutex_);
  WalFile current_ GUARDED_BY(mutex_);
  io::RecordLogWriter writer_ GUARDED_BY(mutex_);
  std::uint64_t marked_bytes_ GUARDED_BY(mutex_) = 0;  // In the current file's last sync mark.
  // The current file, opened again: a sync of it does not disturb the writer.
  std::shared_ptr<io::File> sync_handle_ GUARDED_BY(mutex_);

  mutable base::Mutex index_mutex_;  // Readers do not wait for syncs.
  LogIndex index_ GUARDED_BY(index_mutex_);
  // Held while files are read: only readers wait for each other.
  mutable base::Mutex reader_mutex_;
  mutable LogReader reader_ GUARDED_BY(reader_mutex_);
};

}  // namespace lynxdb::storage
