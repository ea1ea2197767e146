#include "storage/store/wal/sync_mark.h"

#include <array>
#include <optional>

#include "platform/base/bytes.h"
#include "platform/io/record_log.h"
#include "storage/store/wal/wal_record.h"

namespace lynxdb::storage {
namespace {

// The first sector is as it was when only the header had been synced. Damage would not spare that.
Result<bool> lacks_first_write(io::FileSystem& files, const std::string& path) {
  using SectorRest = std::array<std::byte, 512 - io::kLogHeaderBytes>;
  SectorRest rest{};
  const auto file = TRY(files.open(path, io::OpenMode::kRead));
  TRY(file->read_at(io::kLogHeaderBytes, rest));
  return rest == SectorRest{};
}

}  // namespace

std::string encode_sync_mark(std::uint64_t synced_bytes) {
  std::string mark;
  base::put_fixed(synced_bytes, mark);
  return mark;
}

bool begins_with_sync_mark(io::FileSystem& files, const std::string& path) {
  auto reader = io::RecordLogReader::open(files, path, io::LogKind::kWal);
  if (!reader) return false;
  const auto first = reader->next();
  if (!first) return false;
  const std::optional<io::Record>& record = *first;
  return record && record->type == kSyncMarkRecord;
}

Result<bool> has_only_unsynced_holes(io::FileSystem& files, const std::string& path) {
  auto reader = TRY(io::RecordLogReader::open(files, path, io::LogKind::kWal));
  std::optional<std::uint64_t> first_hole;
  bool has_marks = false;
  while (true) {
    const auto next = reader.next();
    if (!next) {
      if (next.error().code != ErrorCode::kCorruption) return next.error();
      first_hole = first_hole.value_or(reader.end().offset_bytes);
      if (!TRY(reader.skip_hole())) return false;
      continue;
    }
    const std::optional<io::Record>& record = *next;
    if (!record) return has_marks ? Result<bool>(true) : lacks_first_write(files, path);
    if (record->type != kSyncMarkRecord) continue;
    has_marks = true;
    base::ByteReader in(record->payload);
    const auto synced_bytes = in.fixed<std::uint64_t>();
    if (in.failed() || (first_hole && *first_hole < synced_bytes)) return false;
  }
}

}  // namespace lynxdb::storage
