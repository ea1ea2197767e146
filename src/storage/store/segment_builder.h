// Builds one segment in a staging file, and stages it or puts it into the object store.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "platform/base/result.h"
#include "platform/io/file.h"
#include "platform/io/object_store.h"
#include "storage/segment/segment_writer.h"
#include "storage/store/live_uploads.h"
#include "storage/store/options.h"
#include "storage/store/staged_segment.h"

namespace lynxdb::storage {

struct SegmentPlan {
  std::string index;
  std::string bucket;  // bucket_name
  std::uint32_t level = 0;
  std::vector<metadata::SegmentPart> parts;  // By partition.
  // As segment::WriterOptions has them.
  std::optional<std::uint64_t> raw_bytes{};
  std::uint64_t rows_expected = 0;
  std::function<std::size_t()> threads{};
  bool records_attached = false;
  std::optional<metadata::SegmentId> arrival{};  // Of the segments it replaces: metadata/arrival.h.
};

// A segment in the store, ready to be committed. `guard` keeps it from being taken for an orphan:
// hold it until the commit is decided.
struct UploadedSegment {
  metadata::SegmentEntry entry;
  std::shared_ptr<const void> guard;
};

// What every builder needs. All of it must outlive them.
struct SegmentContext {
  const StoreOptions& options;
  io::FileSystem& files;
  io::ObjectStore& objects;
  std::string key_prefix;  // Ends in '/'.
  LiveUploads& uploads;
  const metadata::MetadataStore& metadata;
};

// Belongs to one thread. The staging file is removed on destruction, unless it was staged.
class SegmentBuilder {
 public:
  // Errors: kIo.
  static Result<std::unique_ptr<SegmentBuilder>> create(const SegmentContext& context,
                                                        SegmentPlan plan);
  ~SegmentBuilder();
  SegmentBuilder(const SegmentBuilder&) = delete;
  SegmentBuilder& operator=(const SegmentBuilder&) = delete;

  // Rows newest first; see segment::SegmentWriter.
  Result<> add(const event::EventBatch& batch) { return writer_->add(batch); }
  Result<> cut() { return writer_->cut(); }
  segment::SegmentWriter& writer() { return *writer_; }

  // Completes the file, synced, for queries to read and for an upload later on.
  // Errors: kIo.
  Result<StagedSegmentPtr> stage();
  // Uploads it, verified, under a key that nothing else has: a late or repeated upload replaces
  // nothing. Errors: those of the store.
  Result<UploadedSegment> upload();

 private:
  SegmentBuilder(const SegmentContext& context, SegmentPlan plan, std::string id, std::string path,
                 std::unique_ptr<io::File> file);

  Result<metadata::SegmentEntry> finish();

  const SegmentContext& context_;
  const SegmentPlan plan_;
  const std::string key_;
  std::string path_;  // "" when the file is somebody else's now.
  std::unique_ptr<io::File> file_;
  segment::FileSink sink_;
  std::unique_ptr<segment::SegmentWriter> writer_;
};

}  // namespace lynxdb::storage
