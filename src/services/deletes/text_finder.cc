#include "services/deletes/text_finder.h"

#include <algorithm>
#include <utility>

#include "consensus/metadata/records.h"
#include "data/event/batch_codec.h"
#include "platform/base/bytes.h"
#include "platform/io/block_file_format.h"
#include "platform/io/record_log.h"
#include "platform/io/record_log_format.h"
#include "services/deletes/compressed_text.h"
#include "storage/segment/segment_reader.h"
#include "storage/store/compressed_events.h"
#include "storage/store/object_source.h"
#include "storage/store/wal/shared_record.h"
#include "storage/store/wal/wal_record.h"

namespace lynxdb::deletes {
namespace {

using BytesPtr = std::shared_ptr<segment::ByteSource>;

constexpr std::string_view kBatchMagic = "LXB";
constexpr std::string_view kCacheBlockMagic = "xBlk";
constexpr std::string_view kLookupTableEnd = "LXT\1";

bool batch_has_text(const event::EventBatch& batch, std::string_view text) {
  std::string value;
  for (const event::Field& field : batch.fields()) {
    if (field.name.contains(text)) return true;
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      value.clear();
      event::append_text(field.column->view(row), value);
      if (value.contains(text)) return true;
    }
  }
  return false;
}

// Reads the bytes in pieces that overlap by `overlap_bytes`.
Result<bool> any_piece(segment::ByteSource& bytes, std::uint64_t overlap_bytes, const auto& test) {
  constexpr std::uint64_t kStepBytes = std::uint64_t{8} << 20U;
  for (std::uint64_t at = 0; at < bytes.size(); at += kStepBytes) {
    const auto piece = TRY(bytes.read(at, std::min(kStepBytes + overlap_bytes, bytes.size() - at)));
    if (test(piece.view)) return true;
  }
  return false;
}

Result<bool> segment_has_text(const BytesPtr& bytes, std::string_view text) {
  const auto reader = TRY(segment::SegmentReader::open(bytes));
  for (std::size_t group = 0; group < reader->footer().row_groups.size(); ++group)
    if (batch_has_text(TRY(reader->read(group, reader->field_names(group))), text)) return true;
  return false;
}

Result<bool> wal_has_text(io::FileSystem& files, const std::string& path, std::string_view text) {
  auto log = TRY(io::RecordLogReader::open(files, path, io::LogKind::kWal));
  while (const auto record = TRY(log.next())) {
    if (record->type != storage::kBatchRecord && record->type != storage::kSharedRecord) continue;
    const auto records = TRY(storage::decode_wal_records(record->type, record->payload));
    const auto& batch = std::get<storage::WalBatch>(records.front());
    const std::string_view events =
        batch.shared == nullptr ? batch.payload : std::string_view(batch.shared->bytes());
    if (batch_has_text(TRY(storage::take_events(events, nullptr)), text)) return true;
  }
  return false;
}

// Batches carry no length: one ends at the first later magic where its checksum fits.
Result<bool> batches_have_text(std::string_view bytes, std::string_view text) {
  for (std::size_t end = 0; !bytes.empty();) {
    end = std::min(bytes.find(kBatchMagic, end + 1), bytes.size());
    const auto batch = event::decode(bytes.substr(0, end), nullptr);
    if (!batch && end == bytes.size()) return batch.error();
    if (!batch) continue;
    if (batch_has_text(*batch, text)) return true;
    bytes.remove_prefix(std::exchange(end, 0));
  }
  return false;
}

// A table is batches, then a footer with uncompressed names (docs/formats/lookup-table.md).
Result<bool> lookup_table_has_text(std::string_view bytes, std::string_view text) {
  constexpr std::size_t kTableTrailerBytes = 12;
  const std::size_t trailer = bytes.size() - std::min(bytes.size(), kTableTrailerBytes);
  const auto footer_bytes = base::ByteReader(bytes.substr(trailer)).fixed<std::uint32_t>();
  if (footer_bytes >= trailer) return Error{ErrorCode::kCorruption, "lookup table: bad footer"};
  return batches_have_text(bytes.substr(0, trailer - footer_bytes), text);
}

// Only a block that holds a whole segment can be decoded.
Result<bool> cache_block_has_text(const io::BlockFileContent& block, std::string_view text) {
  Result<bool> found =
      segment_has_text(std::make_shared<segment::MemoryByteSource>(std::string(block.bytes)), text);
  if (found) return found;
  return Error{ErrorCode::kCorruption, "it caches only a part of " + std::string(block.key)};
}

// `files` is null for objects, which are never logs.
Result<FileFinding> search_stored_bytes(const std::string& name, const BytesPtr& bytes,
                                        io::FileSystem* files, std::string_view text) {
  const auto in_bytes = [text](std::string_view piece) { return piece.contains(text); };
  const auto in_records = [text](auto piece) { return embedded_frames_have_text(piece, text); };
  FileFinding finding{
      .name = name, .format = "bytes", .has_text = TRY(any_piece(*bytes, text.size(), in_bytes))};
  if (bytes->size() < segment::kSegmentMagic.size()) return finding;
  const segment::SharedBytes head = TRY(bytes->read(0, segment::kSegmentMagic.size()));
  Result<bool> decoded = false;
  if (head.view == segment::kSegmentMagic) {
    finding.format = "segment";
    decoded = segment_has_text(bytes, text);
  } else if (files != nullptr && head.view.starts_with(io::kLogMagic)) {
    finding.format = "log";
    const bool is_wal = head.view[io::kLogMagic.size() + 1] == static_cast<char>(io::LogKind::kWal);
    decoded = is_wal ? wal_has_text(*files, name, text)
                     : any_piece(*bytes, metadata::kRecordBodyBytesMax, in_records);
  } else if (head.view.starts_with(kBatchMagic)) {
    const segment::SharedBytes whole = TRY(bytes->read(0, bytes->size()));
    const bool is_table = whole.view.ends_with(kLookupTableEnd);
    finding.format = is_table ? "lookup" : "parked";
    decoded =
        is_table ? lookup_table_has_text(whole.view, text) : batches_have_text(whole.view, text);
  } else if (head.view.starts_with(kCacheBlockMagic)) {
    finding.format = "cache";
    const segment::SharedBytes whole = TRY(bytes->read(0, bytes->size()));
    const io::BlockFileContent block = io::block_file_content(whole.view);
    finding.cached_key = block.key;
    decoded = cache_block_has_text(block, text);
  } else {
    decoded = any_piece(*bytes, metadata::kRecordBodyBytesMax, in_records);
  }
  if (decoded) {
    finding.has_text = finding.has_text || *decoded;
  } else if (decoded.error().code == ErrorCode::kCorruption) {
    finding.undecoded = decoded.error().message;
  } else {
    return decoded.error();
  }
  return finding;
}

// A running server replaces some objects, such as leases, with others of a different size.
Result<FileFinding> search_object(io::ObjectStore& objects, const io::ObjectInfo& object,
                                  std::string_view text) {
  constexpr int kSearchAttemptsMax = 3;
  metadata::SegmentEntry entry;
  entry.object_key = object.key;
  entry.size_bytes = object.size_bytes;
  for (int attempt = 1;; ++attempt) {
    Result<FileFinding> finding =
        search_stored_bytes(object.key, storage::object_source(objects, entry), nullptr, text);
    if (finding || storage::is_missing_object(finding.error()) || attempt == kSearchAttemptsMax)
      return finding;
    const Result<io::ObjectInfo> now = objects.head(object.key);
    if (!now) return storage::object_read_error(now.error(), object.key);
    entry.size_bytes = now->size_bytes;
  }
}

}  // namespace

Result<> find_text_in_path(io::FileSystem& files, const std::string& path, std::string_view text,
                           const OnFile& report) {
  if (!TRY(files.status(path)).is_directory) {
    const BytesPtr bytes = TRY(segment::LocalByteSource::open(files, path));
    report(TRY(search_stored_bytes(path, bytes, &files, text)));
    return {};
  }
  for (const std::string& name : TRY(files.list(path))) {
    Result<> searched = find_text_in_path(files, path + "/" + name, text, report);
    if (!searched && searched.error().code != ErrorCode::kNotFound) return searched;
  }
  return {};
}

Result<> find_text_in_objects(io::ObjectStore& objects, std::string_view text,
                              const OnFile& report) {
  return io::for_each_page(objects, "", [&](const io::ObjectPage& page) -> Result<> {
    for (const io::ObjectInfo& object : page.objects) {
      const Result<FileFinding> finding = search_object(objects, object, text);
      if (finding)
        report(*finding);
      else if (!storage::is_missing_object(finding.error()))
        return finding.error();
    }
    return {};
  });
}

void DoubtfulFiles::add(const FileFinding& file) {
  // The last part of a key is a unique id, and the same under any prefix or directory.
  const auto id_of = [](const std::string& name) { return name.substr(name.rfind('/') + 1); };
  constexpr std::size_t kDecodedMax = 100'000;
  if (file.undecoded.empty()) {
    blocks_.erase(id_of(file.name));
    if (decoded_.size() < kDecodedMax) decoded_.insert(id_of(file.name));
  } else if (file.cached_key.empty()) {
    report_(file);
  } else if (!decoded_.contains(id_of(file.cached_key))) {
    blocks_.emplace(id_of(file.cached_key), file);
  }
}

void DoubtfulFiles::finish() {
  for (const auto& [id, block] : std::exchange(blocks_, {})) report_(block);
}

}  // namespace lynxdb::deletes
