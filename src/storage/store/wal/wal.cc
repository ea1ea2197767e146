#include "storage/store/wal/wal.h"

#include <algorithm>
#include <utility>

#include "platform/base/random_id.h"
#include "platform/base/rare_path.h"
#include "platform/io/failed_sync.h"
#include "platform/io/whole_file.h"
#include "storage/store/wal/sync_mark.h"
#include "storage/store/wal/wal_files.h"

namespace lynxdb::storage {
namespace {

constexpr std::uint64_t kUnsyncedAtRotationMax = std::uint64_t{4} << 20U;

Error broken_wal_error() { return Error{ErrorCode::kIo, "the log can no longer be written"}; }

// A file of that name holds no record: its creation failed half-way.
Result<io::RecordLogWriter> create_file(io::FileSystem& files, const std::string& path,
                                        std::uint64_t first_sequence) {
  TRY(io::remove_if_present(files, path));
  return io::RecordLogWriter::create(files, path, io::LogKind::kWal, first_sequence,
                                     static_cast<std::uint32_t>(base::random_number()));
}

Result<std::unique_ptr<io::File>> open_sync_handle(io::FileSystem& files, const std::string& path) {
  return io::open_noting_failed_sync(files, path, io::OpenMode::kReadWrite);
}

// Only a restart and a follower that lags read the log. Left in the page cache it would push out
// segments, and each write would take fresh pages instead of those just freed. The end stays.
void uncache_synced(io::File& file, std::uint64_t file_bytes, std::uint64_t newly_synced_bytes) {
  constexpr std::uint64_t kStepBytes = std::uint64_t{8} << 20U;
  const std::uint64_t steps = file_bytes / kStepBytes;
  if (steps > 1 && newly_synced_bytes > file_bytes % kStepBytes)
    file.uncache((steps - 1) * kStepBytes);
}

}  // namespace

Wal::Wal(io::FileSystem& files, std::string directory, const WalOptions& options,
         std::vector<WalFile> closed, WalFile current, LogIndex index, io::RecordLogWriter writer,
         std::shared_ptr<io::File> sync_handle)
    : files_(files),
      directory_(std::move(directory)),
      options_(options),
      closed_(std::move(closed)),
      current_(std::move(current)),
      writer_(std::move(writer)),
      sync_handle_(std::move(sync_handle)),
      index_(std::move(index)),
      reader_(files) {
  const base::MutexLock lock(mutex_);
  publish_size();
}

Result<std::unique_ptr<Wal>> Wal::open(io::FileSystem& files, std::string directory,
                                       const WalOptions& options, bool accept_damage,
                                       const Log& log, const WalVisitor& visitor) {
  TRY(files.create_directories(directory));
  ReplayedWal replayed = TRY(replay_wal(files, directory, accept_damage, log, visitor));
  const bool is_new = replayed.files.empty();
  WalFile current{wal_path(directory, replayed.next_sequence), replayed.next_sequence};
  if (!is_new) {
    current = std::move(replayed.files.back());
    replayed.files.pop_back();
  }
  auto writer = TRY(is_new ? create_file(files, current.path, current.number)
                           : io::RecordLogWriter::resume(files, current.path, replayed.end));
  current.size_bytes = writer.size_bytes();
  std::shared_ptr<io::File> handle = TRY(open_sync_handle(files, current.path));
  std::unique_ptr<Wal> wal(new Wal(files, std::move(directory), options, std::move(replayed.files),
                                   std::move(current), std::move(replayed.index), std::move(writer),
                                   std::move(handle)));
  wal->had_torn_end_ = replayed.had_torn_end;
  wal->had_lost_files_ = replayed.had_lost_files;
  {
    const base::MutexLock lock(wal->span_mutex_);
    wal->span_ = replayed.span;
    wal->removed_ = replayed.before_gap;
  }
  wal->notes_oldest_ = replayed.span.oldest != 0;
  (void)wal->note_span().has_value();  // A full disk must not prevent the start.
  return wal;
}

void Wal::note_oldest_file() {
  if (!notes_oldest_.exchange(true)) (void)note_span().has_value();
}

// If this fails, the earlier note is still true, unless files are to be removed.
Result<> Wal::note_span(std::uint64_t removed) {
  const base::MutexLock one_at_a_time(span_mutex_);
  removed_ = std::max(removed_, removed);
  const std::uint64_t from = std::max(removed_ + 1, span_.oldest);
  WalSpan span;
  {
    const base::MutexLock lock(mutex_);
    const auto kept = std::ranges::lower_bound(closed_, from, {}, &WalFile::number);
    span = {kept == closed_.end() ? current_.number : kept->number, current_.number};
  }
  if (!notes_oldest_) span.oldest = 0;
  if (span == span_) return {};
  Result<> written = write_wal_span(files_, directory_, span);
  if (written) span_ = span;
  if (written || removed == 0) return written;
  // A full disk needs the trim more than the note.
  span_ = {};
  return remove_wal_span(files_, directory_);
}

Result<> Wal::append(std::span<const WalWrite> writes) {
  Result<> appended = append_records(writes);
  if (has_new_file_.exchange(false)) (void)note_span().has_value();
  return appended;
}

Result<> Wal::append_records(std::span<const WalWrite> writes) {
  std::vector<io::RecordParts> records;
  records.reserve(writes.size() + 1);
  for (const WalWrite& write : writes) records.push_back({write.type, write.bytes});
  const base::MutexLock lock(mutex_);
  if (broken_) return broken_wal_error();
  if (current_.size_bytes >= options_.file_bytes_max) {
    TRY(rotate_locked());
    has_new_file_ = true;
  }
  if (marked_bytes_ == 0 && current_.size_bytes > io::kLogHeaderBytes &&
      !begins_with_sync_mark(files_, current_.path))
    TRY(write_durable_mark());
  const std::uint64_t before = writer_.size_bytes();
  const std::uint64_t synced = before - unsynced_bytes();
  const std::string mark = encode_sync_mark(synced);
  const bool has_mark = synced != marked_bytes_ && !writes.empty();
  if (has_mark) records.insert(records.begin(), {kSyncMarkRecord, mark});
  TRY(write_records(records));
  if (has_mark) marked_bytes_ = synced;
  note(writes, has_mark ? before + io::kRecordHeaderBytes + mark.size() : before);
  return {};
}

// Behind unmarked records, a hole that swallowed the only mark would pass for damage.
Result<> Wal::write_durable_mark() {
  const std::uint64_t synced = writer_.size_bytes() - unsynced_bytes();
  const std::string mark = encode_sync_mark(synced);
  const io::RecordParts record{kSyncMarkRecord, mark};
  TRY(write_records({&record, 1}));
  marked_bytes_ = synced;
  return sync_locked();
}

Result<> Wal::write_records(std::span<const io::RecordParts> records) {
  const std::uint64_t before = writer_.size_bytes();
  auto appended = writer_.append(records);
  if (!appended) {
    if (writer_.broken()) broken_ = true;
    return appended;
  }
  written_total_ += writer_.size_bytes() - before;
  current_.size_bytes = writer_.size_bytes();
  size_bytes_ += current_.size_bytes - before;
  return {};
}

void Wal::note(std::span<const WalWrite> records, std::uint64_t begin_bytes) {
  const base::MutexLock lock(index_mutex_);
  for (const WalWrite& record : records) {
    const std::uint64_t end_bytes = begin_bytes + io::kRecordHeaderBytes + record.bytes.size();
    note_record(record, {current_.number, begin_bytes, end_bytes}, index_);
    begin_bytes = end_bytes;
    const bool is_cut = record.type == kTruncatedRecord || record.type == kResetRecord ||
                        record.type == kRemovedRecord;
    if (is_cut) unapplied_file_ = std::min(unapplied_file_.load(), current_.number);
  }
}

Result<> Wal::sync() {
  const base::MutexLock lock(mutex_);
  return sync_locked();
}

Result<> Wal::sync_locked() {
  if (broken_) return broken_wal_error();
  auto synced = writer_.sync();
  if (!synced) {
    broken_ = true;
    return synced;
  }
  uncache_synced(*sync_handle_, current_.size_bytes, unsynced_bytes());
  synced_total_ = written_total_.load();
  return {};
}

Result<> Wal::sync_aside() {
  const base::MutexLock one_at_a_time(aside_mutex_);
  if (broken_) return broken_wal_error();
  std::shared_ptr<io::File> file;
  std::uint64_t written = 0;
  std::uint64_t file_bytes = 0;
  std::uint64_t unsynced = 0;
  {
    const base::MutexLock lock(mutex_);
    file = sync_handle_;
    written = written_total_.load();
    file_bytes = current_.size_bytes;
    unsynced = unsynced_bytes();
  }
  auto synced = file->sync();
  if (!synced) {
    broken_ = true;
    return synced;
  }
  uncache_synced(*file, file_bytes, unsynced);
  const base::MutexLock lock(mutex_);
  // Another sync, or a rotation, may have come further meanwhile.
  synced_total_ = std::max(synced_total_.load(), written);
  return {};
}

Result<> Wal::rotate() {
  TRY(rotate_file());
  (void)note_span().has_value();
  return {};
}

Result<> Wal::rotate_file() {
  // Appends wait for the sync that ends the file, so little should be left for it.
  if (unsynced_bytes() > kUnsyncedAtRotationMax) TRY(sync_aside());
  const base::MutexLock after_running_sync(aside_mutex_);
  const base::MutexLock lock(mutex_);
  return rotate_locked();
}

Result<> Wal::rotate_locked() {
  if (broken_) return broken_wal_error();
  if (current_.size_bytes <= io::kLogHeaderBytes) return {};
  auto synced = writer_.sync();
  if (!synced) {
    broken_ = true;
    return synced;
  }
  synced_total_ = written_total_.load();
  const std::uint64_t number = writer_.next_sequence();
  const std::string path = wal_path(directory_, number);
  auto begun = begin_file(path, number);
  // The old file goes on, and nothing may seem to follow it. If this fails, too, the next start
  // does it (wal_files.cc).
  if (!begun) (void)files_.remove(path).has_value();
  return begun;
}

Result<> Wal::begin_file(const std::string& path, std::uint64_t number) {
  auto writer = TRY(create_file(files_, path, number));
  std::shared_ptr<io::File> handle = TRY(open_sync_handle(files_, path));
  closed_.push_back(std::move(current_));
  current_ = {path, number, writer.size_bytes()};
  writer_ = std::move(writer);
  marked_bytes_ = 0;
  sync_handle_ = std::move(handle);
  publish_size();
  return {};
}

// --- Reading back --------------------------------------------------------------------------------

Result<std::vector<replication::Batch>> Wal::read(metadata::PartitionId partition,
                                                  metadata::OffsetRange offsets,
                                                  std::size_t bytes_max) const {
  std::vector<replication::Batch> batches;
  std::size_t bytes = 0;
  std::optional<LogRun> last;
  for (metadata::Offset next = offsets.begin; next < offsets.end && bytes < bytes_max;) {
    std::optional<LogRun> run;
    {
      const base::MutexLock lock(index_mutex_);
      run = index_.find(partition, next);
    }
    if (!run) break;
    // Partitions that are read side by side stay so: all of them end where a window does.
    const bool is_beyond = last && run->file == last->file &&
                           LogReader::window_at(*run) != LogReader::window_at(*last);
    if (is_beyond && !batches.empty()) break;
    last = run;
    const std::size_t before = batches.size();
    {
      const base::MutexLock lock(reader_mutex_);
      if (!reader_.has_window(*run)) TRY(open_window(*run));
      TRY(reader_.read(wal_path(directory_, run->file), *run, partition, {next, offsets.end},
                       bytes_max - bytes, batches));
    }
    if (batches.size() == before) break;
    for (std::size_t i = before; i < batches.size(); ++i) bytes += batches[i].payload->size();
    next = batches.back().end();
  }
  if (!batches.empty() && batches.front().base == offsets.begin) return batches;
  return Error{ErrorCode::kNotFound, "these events are not in the log"};
}

Result<> Wal::open_window(const LogRun& run) const {
  std::uint64_t begin = 0;
  {
    const base::MutexLock lock(index_mutex_);
    begin = index_.first_begin(run, LogReader::window_at(run));
  }
  return reader_.open_window(wal_path(directory_, run.file), run.file, begin);
}

std::optional<LogPosition> Wal::position(metadata::PartitionId partition,
                                         metadata::Offset offset) const {
  const base::MutexLock lock(index_mutex_);
  const std::optional<LogRun> run = index_.find(partition, offset);
  if (!run) return std::nullopt;
  return LogPosition{run->file, run->begin_bytes};
}

std::optional<metadata::OffsetRange> Wal::offsets(metadata::PartitionId partition) const {
  const base::MutexLock lock(index_mutex_);
  return index_.offsets(partition);
}

// --- Trimming ------------------------------------------------------------------------------------

std::vector<WalFile> Wal::flushed_files(const OffsetEnds& flushed) const {
  const base::MutexLock lock(mutex_);
  std::optional<std::uint64_t> needed;
  {
    const base::MutexLock index_lock(index_mutex_);
    needed = index_.first_needed(flushed);
  }
  // Oldest first and without a gap: what a record undoes lies before it, and goes before it.
  std::vector<WalFile> found;
  for (const WalFile& file : closed_) {
    if (needed && file.number >= *needed) break;
    if (file.number >= unapplied_file_) {
      base::reached<"log: a trim spares a record that is not applied yet">();
      break;
    }
    found.push_back(file);
  }
  return found;
}

OffsetEnds Wal::starts_without(std::span<const WalFile> files) const {
  if (files.empty()) return {};
  const base::MutexLock lock(index_mutex_);
  return index_.starts_without(files.back().number + 1);
}

Result<> Wal::remove(std::span<const WalFile> files) {
  if (!files.empty()) TRY(note_span(files.back().number));
  for (const WalFile& file : files) {
    TRY(io::remove_if_present(files_, file.path));
    const base::MutexLock lock(mutex_);
    std::erase_if(closed_, [&](const WalFile& closed) { return closed.number == file.number; });
    publish_size();
    const base::MutexLock index_lock(index_mutex_);
    index_.drop_before(file.number + 1);
  }
  const base::MutexLock lock(reader_mutex_);
  reader_.clear();
  return {};
}

std::uint64_t Wal::current_file_bytes() const {
  const base::MutexLock lock(mutex_);
  return current_.size_bytes;
}

void Wal::publish_size() {
  std::uint64_t bytes = current_.size_bytes;
  for (const WalFile& file : closed_) bytes += file.size_bytes;
  size_bytes_ = bytes;
  file_count_ = closed_.size() + 1;
}

std::uint64_t Wal::oldest_file_number() const {
  const base::MutexLock lock(mutex_);
  return closed_.empty() ? current_.number : closed_.front().number;
}

std::uint64_t Wal::newest_file_number() const {
  const base::MutexLock lock(mutex_);
  return current_.number;
}

}  // namespace lynxdb::storage
