#include "storage/backup/transfer.h"

#include <algorithm>
#include <cstring>
#include <optional>
#include <utility>
#include <vector>

#include "platform/base/hash.h"

namespace lynxdb::backup {
namespace {

// An object as a file for one reader. The last chunk is withheld if the checksum is wrong, so an
// upload of damaged bytes never completes.
class CheckedFile final : public io::File {
 public:
  CheckedFile(const Object& object, const ReadChunk& read, Progress& progress)
      : object_(object), read_(read), progress_(progress) {}

  Result<std::size_t> read_at(std::uint64_t offset, std::span<std::byte> out) override {
    std::size_t filled = 0;
    while (filled < out.size() && offset < object_.size_bytes) {
      TRY(seek(offset / kChunkBytes));
      const auto piece = std::string_view(chunk_).substr(offset % kChunkBytes, out.size() - filled);
      std::memcpy(out.data() + filled, piece.data(), piece.size());
      filled += piece.size();
      offset += piece.size();
    }
    return filled;
  }
  Result<std::uint64_t> size() override { return object_.size_bytes; }
  Result<> append(std::string_view /*bytes*/) override { return read_only(); }
  Result<> truncate(std::uint64_t /*size_bytes*/) override { return read_only(); }
  Result<> sync() override { return {}; }

  // Also checks every earlier chunk that has not been read yet.
  Result<> seek(std::uint64_t chunk) {
    if (loaded_ == chunk) return {};
    for (auto next = std::min<std::uint64_t>(chunk, crcs_.size() - 1); next <= chunk; ++next) {
      if (Result<> loaded = load(next); !loaded) {
        failure_ = loaded.error();
        return loaded;
      }
    }
    return {};
  }

  const std::optional<Error>& failure() const { return failure_; }

 private:
  static Error read_only() { return Error{ErrorCode::kIo, "the object is read-only"}; }

  Result<> load(std::uint64_t chunk) {
    loaded_.reset();
    const std::uint64_t offset = chunk * kChunkBytes;
    const std::uint64_t size = std::min(kChunkBytes, object_.size_bytes - offset);
    chunk_ = TRY(read_({.offset = offset, .size = size}));
    const std::uint32_t crc = base::crc32c(chunk_, crcs_[chunk]);
    const bool is_reread = chunk + 1 < crcs_.size();
    const bool is_last = offset + size == object_.size_bytes;
    if (chunk_.size() != size || (is_reread && crc != crcs_[chunk + 1]) ||
        (is_last && crc != object_.crc32c))
      return Error{ErrorCode::kCorruption, object_.key + " has the wrong checksum"};
    if (!is_reread) {
      crcs_.push_back(crc);
      progress_.bytes_done += size;
    }
    loaded_ = chunk;
    return {};
  }

  const Object& object_;
  const ReadChunk& read_;
  Progress& progress_;
  std::vector<std::uint32_t> crcs_ = {0};  // Of all bytes before each chunk.
  std::optional<std::uint64_t> loaded_;
  std::string chunk_;
  std::optional<Error> failure_;
};

}  // namespace

Object object_of(const metadata::SegmentEntry& segment) {
  return {segment.object_key, segment.size_bytes, segment.crc32c};
}

void Progress::expect(std::span<const Object> objects) {
  objects_total += objects.size();
  for (const Object& object : objects) bytes_total += object.size_bytes;
}

ReadChunk chunks_of(io::ObjectStore& store, std::string key) {
  return [&store, key = std::move(key)](io::ByteRange range) { return store.get(key, range); };
}

Result<> copy_object(const Object& object, const ReadChunk& read, io::ObjectStore& target,
                     std::string_view key, Progress& progress) {
  CheckedFile file(object, read, progress);
  if (const Result<> stored = target.put_file(key, file); !stored) {
    if (file.failure()) return *file.failure();
    // Callers take kNotFound and kCorruption for faults of the source.
    return Error{ErrorCode::kIo, stored.error().message, stored.error().suggestion};
  }
  ++progress.objects_done;
  return {};
}

std::string_view to_string(Fault fault) {
  switch (fault) {
    case Fault::kMissing:
      return "missing";
    case Fault::kWrongSize:
      return "wrong size";
    case Fault::kWrongChecksum:
      return "wrong checksum";
    case Fault::kNone:
      break;
  }
  return "intact";
}

Result<Fault> check_object(const Object& object, io::ObjectStore& store, const std::string& key,
                           Progress& progress) {
  // S3 answers HEAD alike for a missing key and a missing bucket, so only GET proves a loss.
  const auto info = store.head(key);
  if (!info && info.error().code != ErrorCode::kNotFound) return info.error();
  ++progress.objects_done;
  if (info && info->size_bytes != object.size_bytes) return Fault::kWrongSize;
  if (object.size_bytes == 0) return info ? Fault::kNone : Fault::kMissing;
  const ReadChunk read = chunks_of(store, key);
  const Result<> whole =
      CheckedFile(object, read, progress).seek((object.size_bytes - 1) / kChunkBytes);
  if (whole) return Fault::kNone;
  if (whole.error().code == ErrorCode::kNotFound) return Fault::kMissing;
  if (whole.error().code == ErrorCode::kCorruption) return Fault::kWrongChecksum;
  return whole.error();
}

Result<> for_each_object(io::ObjectStore& store, std::string_view prefix,
                         const std::function<Result<>(const io::ObjectInfo&)>& visit) {
  return io::for_each_page(store, prefix, [&](const io::ObjectPage& page) -> Result<> {
    for (const io::ObjectInfo& object : page.objects) TRY(visit(object));
    return {};
  });
}

}  // namespace lynxdb::backup
