#include "storage/store/wal/wal_files.h"

#include <algorithm>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "platform/base/numbers.h"
#include "platform/base/rare_path.h"
#include "platform/io/whole_file.h"
#include "storage/store/wal/shared_record.h"
#include "storage/store/wal/sync_mark.h"

namespace lynxdb::storage {
namespace {

constexpr std::string_view kPrefix = "wal-";
constexpr std::size_t kNameBytes = kPrefix.size() + 20;
constexpr std::string_view kDamagedSuffix = ".damaged";
// Between two words of how far the reader is.
constexpr std::uint64_t kTellBytes = std::uint64_t{1} << 20U;

constexpr std::string_view kWayOut =
    "start once with --accept-log-damage: this cuts the log at the damage, keeps the rest aside in "
    "*.damaged files and loses the events in it";

Result<std::vector<std::string>> wal_names(io::FileSystem& files, const std::string& directory) {
  std::vector<std::string> names = TRY(files.list(directory));
  std::erase_if(names, [](const std::string& name) {
    return !name.starts_with(kPrefix) || name.size() != kNameBytes;
  });
  return names;  // Sorted, and so in the order of their records.
}

// Of the first record of a file.
std::uint64_t number_in(std::string_view name) {
  return base::to_number<std::uint64_t>(name.substr(kPrefix.size())).value_or(0);
}

metadata::OffsetRange offsets_of(const WalRecord& record) {
  if (const auto* batch = std::get_if<WalBatch>(&record)) {
    return {batch->base_offset, batch->end_offset()};
  }
  if (const auto* cut = std::get_if<WalTruncated>(&record)) return {cut->end, cut->end};
  return {};
}

// Keeps a file that will be cut at `end` under another name, so that a person may look at it.
Result<> copy_aside(io::FileSystem& files, const std::string& path, std::uint64_t end) {
  std::string copy = fmt::format("{}-at-{}{}", path, end, kDamagedSuffix);
  // An earlier start may have died between the copy and the cut.
  for (int attempt = 2; files.status(copy); ++attempt)
    copy = fmt::format("{}-at-{}-{}{}", path, end, attempt, kDamagedSuffix);
  return io::copy_file(files, path, copy);
}

class Replay {
 public:
  Replay(io::FileSystem& files, std::string directory, bool accept_damage, const Log& log,
         const WalVisitor& visitor)
      : files_(files),
        directory_(std::move(directory)),
        accept_damage_(accept_damage),
        log_(log),
        visitor_(visitor) {}

  Result<ReplayedWal> run() {
    const std::vector<std::string> names = TRY(wal_names(files_, directory_));
    for (const std::string& name : names)
      all_bytes_ += TRY(files_.status(directory_ + "/" + name)).size_bytes;
    const WalSpan span = read_wal_span(files_, directory_).value_or(WalSpan());
    // A cut would make the note wrong.
    if (accept_damage_) TRY(remove_wal_span(files_, directory_));
    tell_progress(0);
    for (std::size_t i = 0; i < names.size() && !cut_; ++i) {
      TRY(read_file(directory_ + "/" + names[i], std::span(names).subspan(i + 1)));
      for (std::size_t later = i + 1; cut_ && later < names.size(); ++later) {
        TRY(set_aside(directory_ + "/" + names[later]));
      }
    }
    if (!cut_) TRY(check_span(span));
    return std::move(result_);
  }

 private:
  Result<> check_span(WalSpan span) {
    if (span.newest == 0) return {};
    const Result<> whole = check_wal_span(directory_, span, found_);
    if (whole && !accept_damage_) result_.span = span;
    if (whole) return {};
    base::reached<"log: a file is missing">();
    result_.had_lost_files = true;
    if (visitor_.is_replica) {
      log_(Severity::kError, whole.error().message + "; other replicas have to supply its events");
      return remove_wal_span(files_, directory_);
    }
    Result<> accepted = refuse(whole.error());
    if (accepted) return {};
    Error error = std::move(accepted).error();
    error.suggestion =
        "put the file back, or start once with --accept-log-damage and lose its events";
    return error;
  }

  void tell_progress(std::uint64_t in_file_bytes) {
    if (!visitor_.progress) return;
    told_bytes_ = read_bytes_ + in_file_bytes;
    visitor_.progress(told_bytes_, all_bytes_);
  }

  // A rotation that fails may leave a file without records; the log goes on in the one before. So
  // what follows `next_sequence` need not be in later files: is it there?
  Result<bool> goes_on_in(std::span<const std::string> later, std::uint64_t next_sequence) {
    for (const std::string& name : later) {
      const io::FileStatus status = TRY(files_.status(directory_ + "/" + name));
      if (status.size_bytes > io::kLogHeaderBytes || number_in(name) > next_sequence) return true;
    }
    return false;
  }

  Result<> read_file(const std::string& path, std::span<const std::string> later) {
    auto reader = io::RecordLogReader::open(files_, path, io::LogKind::kWal);
    if (!reader) return cut_before(path, reader.error());
    if (reader->is_unfinished()) return files_.remove(path);
    const bool is_empty = reader->end().offset_bytes + reader->torn_bytes() <= io::kLogHeaderBytes;
    const std::uint64_t began_at = reader->first_sequence() + (ends_torn_ ? 0 : 1);
    if (is_empty && !result_.files.empty() && began_at <= result_.next_sequence)
      return files_.remove(path);
    const bool is_gap = !result_.files.empty() && reader->first_sequence() != result_.next_sequence;
    if (is_gap) result_.before_gap = result_.files.back().number;
    if (is_gap && visitor_.gap) {
      if (!visitor_.gap())
        return cut_before(path,
                          {ErrorCode::kCorruption, path + ": the records before it are missing"});
      result_.index.clear();
    }
    WalFile file{path, reader->first_sequence(), 0};
    for (std::uint64_t records = 0;;) {
      const std::uint64_t begin_bytes = reader->end().offset_bytes;
      if (read_bytes_ + begin_bytes >= told_bytes_ + kTellBytes) tell_progress(begin_bytes);
      auto record = reader->next();
      if (!record) TRY(end_at_damage(path, begin_bytes, record.error()));
      if (!record || !*record) break;
      if ((*record)->type == kSyncMarkRecord) continue;
      const bool is_first = records++ == 0;
      auto visited = visit(**record, {file.number, begin_bytes, reader->end().offset_bytes});
      if (!visited) {
        Error error =
            std::move(visited).error().in(fmt::format("{}: record {}", path, (*record)->sequence));
        // Slices that the visitor has taken cannot be cut off again.
        if (!is_first || result_.files.empty() || is_partly_visited_) return error;
        // The file does not go on where those before it end.
        return cut_before(path, std::move(error));
      }
    }
    ends_torn_ = reader->torn_bytes() > 0;
    if (ends_torn_ && !cut_ && TRY(goes_on_in(later, reader->end().next_sequence))) {
      // Files are synced before the next one begins: no crash leaves this.
      TRY(refuse(
          Error{ErrorCode::kCorruption,
                fmt::format(
                    "{}: damaged at byte {}: no whole record, and the log continues in later files",
                    path, reader->end().offset_bytes)}));
      TRY(copy_aside(files_, path, reader->end().offset_bytes));
      cut_ = true;
    }
    if (reader->torn_bytes() > 0) {
      base::reached<"log: torn end cut off">();
      result_.had_torn_end = true;
      log_(Severity::kWarning, fmt::format("{}: {} bytes after the last whole record are cut off",
                                           path, reader->torn_bytes()));
    }
    result_.end = reader->end();
    found_.push_back({file.number, result_.end.next_sequence});
    result_.next_sequence = std::max(result_.next_sequence, result_.end.next_sequence);
    file.size_bytes = result_.end.offset_bytes;
    read_bytes_ += file.size_bytes;
    result_.files.push_back(std::move(file));
    return {};
  }

  // A hole in what was never synced is a torn end like any other.
  Result<> end_at_damage(const std::string& path, std::uint64_t at_bytes, const Error& damage) {
    if (damage.code == ErrorCode::kCorruption && TRY(has_only_unsynced_holes(files_, path))) {
      base::reached<"log: cut at an unsynced hole">();
      return {};
    }
    TRY(refuse(damage));
    cut_ = true;
    return copy_aside(files_, path, at_bytes);
  }

  Result<> visit(const io::Record& record, const RecordPosition& position) {
    const std::vector<WalRecord> all = TRY(decode_wal_records(record.type, record.payload));
    const std::uint8_t type = record.type == kSharedRecord ? kBatchRecord : record.type;
    for (const WalRecord& decoded : all) {
      TRY(visitor_.visit(decoded));
      note_record({type, partition_of(decoded), offsets_of(decoded), {}}, position, result_.index);
      is_partly_visited_ = &decoded != &all.back();
    }
    return {};
  }

  // The error, unless it is damage that the operator has accepted.
  Result<> refuse(Error error) {
    if (error.code != ErrorCode::kCorruption) return error;
    if (!accept_damage_) {
      error.suggestion = kWayOut;
      return error;
    }
    base::reached<"log: cut at damage">();
    log_(Severity::kError, "accepted, as asked: " + error.message);
    return {};
  }

  Result<> cut_before(const std::string& path, Error damage) {
    TRY(refuse(std::move(damage)));
    cut_ = true;
    return set_aside(path);
  }

  Result<> set_aside(const std::string& path) {
    log_(Severity::kError, "set aside, because the log is cut before it: " + path);
    return files_.rename(path, path + std::string(kDamagedSuffix));
  }

  io::FileSystem& files_;
  const std::string directory_;
  const bool accept_damage_;
  const Log& log_;
  const WalVisitor& visitor_;
  ReplayedWal result_;
  std::vector<WalRecords> found_;
  std::uint64_t all_bytes_ = 0;
  std::uint64_t read_bytes_ = 0;  // Of files that are done.
  std::uint64_t told_bytes_ = 0;
  bool ends_torn_ = false;  // The last file that was read.
  bool cut_ = false;
  bool is_partly_visited_ = false;  // The current record.
};

}  // namespace

void note_record(const WalWrite& record, const RecordPosition& position, LogIndex& index) {
  switch (record.type) {
    case kBatchRecord:
      return index.append(record.partition, record.offsets, position);
    case kSharedRecord:
      for (const auto& [partition, offsets] : record.slices)
        index.append(partition, offsets, position);
      return;
    case kTruncatedRecord:
      return index.truncate(record.partition, record.offsets.end);
    case kResetRecord:
    case kRemovedRecord:
      return index.clear(record.partition);
    default:
      return;
  }
}

std::string wal_path(const std::string& directory, std::uint64_t first_sequence) {
  return fmt::format("{}/{}{:020}", directory, kPrefix, first_sequence);
}

Result<> check_wal_span(const std::string& directory, WalSpan span,
                        std::span<const WalRecords> found) {
  const std::optional<std::uint64_t> missing = first_missing_file(span, found);
  if (!missing) return {};
  return Error{ErrorCode::kCorruption, wal_path(directory, *missing) + " is missing"};
}

Result<> set_wal_aside(io::FileSystem& files, const std::string& directory) {
  TRY(remove_wal_span(files, directory));
  for (const std::string& name : TRY(files.list(directory))) {
    if (name.ends_with(kDamagedSuffix)) continue;
    const std::string path = directory + "/" + name;
    TRY(files.rename(path, path + std::string(kDamagedSuffix)));
  }
  return {};
}

Result<ReplayedWal> replay_wal(io::FileSystem& files, const std::string& directory,
                               bool accept_damage, const Log& log, const WalVisitor& visitor) {
  return Replay(files, directory, accept_damage, log, visitor).run();
}

}  // namespace lynxdb::storage
