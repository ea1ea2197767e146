#include "storage/store/staged_segment.h"

#include <utility>

#include "storage/segment/byte_source.h"

namespace lynxdb::storage {
namespace {

// Opened for each read: while the object store is away there may be more staged segments than a
// process may have files open.
class StagedBytes final : public segment::ByteSource {
 public:
  StagedBytes(io::FileSystem& files, std::string path, std::uint64_t size_bytes)
      : files_(files), path_(std::move(path)), size_bytes_(size_bytes) {}

  std::uint64_t size() const override { return size_bytes_; }
  Result<segment::SharedBytes> read(std::uint64_t offset, std::uint64_t size) override {
    const auto file = TRY(segment::LocalByteSource::open(files_, path_));
    if (file->size() != size_bytes_)
      return Error{ErrorCode::kCorruption, path_ + ": has a different size than it had"};
    return file->read(offset, size);
  }
  std::uint64_t gap_bytes() const override { return segment::LocalByteSource::kGapBytes; }

 private:
  io::FileSystem& files_;
  const std::string path_;
  const std::uint64_t size_bytes_;
};

}  // namespace

Result<StagedSegmentPtr> StagedSegment::open(io::FileSystem& files, std::string path,
                                             metadata::SegmentEntry entry,
                                             std::shared_ptr<const void> upload) {
  auto bytes = std::make_shared<StagedBytes>(files, path, entry.size_bytes);
  auto reader = TRY(segment::SegmentReader::open(std::move(bytes)));
  if (reader->footer().rows != entry.rows) {
    return Error{ErrorCode::kCorruption, path + ": has a different number of rows"};
  }
  return StagedSegmentPtr(new StagedSegment(files, std::move(path), std::move(entry),
                                            std::move(reader), std::move(upload)));
}

StagedSegment::StagedSegment(io::FileSystem& files, std::string path, metadata::SegmentEntry entry,
                             std::shared_ptr<const segment::SegmentReader> reader,
                             std::shared_ptr<const void> upload)
    : files_(files),
      path_(std::move(path)),
      entry_(std::move(entry)),
      reader_(std::move(reader)),
      upload_(std::move(upload)) {}

StagedSegment::~StagedSegment() {
  // A file that stays is removed at the next start.
  if (disposable_) (void)files_.remove(path_).has_value();
}

}  // namespace lynxdb::storage
