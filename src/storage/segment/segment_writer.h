// Writes one segment: batches of rows in, row groups of compressed columns and a footer out
// (docs/formats/segment.md).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/feature_level.h"
#include "platform/base/result.h"
#include "platform/io/file.h"
#include "storage/segment/byte_source.h"
#include "storage/segment/chunk_codec.h"
#include "storage/segment/footer.h"

namespace lynxdb::segment {

class SectionWriter;
class SegmentReader;

// Takes the bytes of a segment, front to back.
class ByteSink {
 public:
  virtual ~ByteSink() = default;
  virtual Result<> append(std::string_view bytes) = 0;
};

// Does not sync: whoever owns the file does, before others hear of it.
class FileSink final : public ByteSink {
 public:
  explicit FileSink(io::File& file) : file_(file) {}
  Result<> append(std::string_view bytes) override { return file_.append(bytes); }

 private:
  io::File& file_;
};

class StringSink final : public ByteSink {
 public:
  Result<> append(std::string_view bytes) override {
    bytes_ += bytes;
    return {};
  }
  const std::string& bytes() const { return bytes_; }
  std::string take() { return std::move(bytes_); }

 private:
  std::string bytes_;
};

struct WriterOptions {
  std::string segment_id;
  std::string index;
  std::uint32_t level = 0;
  Compression compression = Compression::kZstd;
  std::size_t row_group_rows = 65'536;  // At most kRowGroupRowsMax.
  // A row group is also cut when its rows hold about this much memory: few, but huge, lines.
  std::size_t row_group_bytes = 128U << 20U;
  // And when its rows times its columns would be more than this: events with very many different
  // fields. 65,536 rows may have 128 columns.
  std::size_t row_group_cells = std::size_t{8} << 20U;
  // SegmentInfo::raw_bytes, where it is known and row groups are copied; else they are counted.
  std::optional<std::uint64_t> raw_bytes{};
  // Of all that add() will be given, where it is known. The last row group is then not left
  // small, which a merge would have to encode again.
  std::uint64_t rows_expected = 0;
  // Asked before each row group: how many threads may encode it. Unset: one.
  std::function<std::size_t()> threads{};
  bool records_attached = false;  // See kAttachedRecorded (attached_index.h).
  // Row groups are buffered up to this size, and written column by column (band.h).
  std::size_t band_bytes = 32U << 20U;
  // Null: the segment has no such section. Each serves one segment only.
  std::shared_ptr<SectionWriter> key_index{};
  std::shared_ptr<SectionWriter> summary{};
  // Of those who must read it. From level 11 on large chunks are split, copied ones too.
  base::FeatureLevel feature_level = base::FeatureLevel::kLevel11;
};

struct SegmentInfo {
  std::uint64_t rows = 0;
  std::uint64_t size_bytes = 0;
  std::uint32_t crc32c = 0;  // Of the whole file.
  std::int64_t time_min_ns = 0;
  std::int64_t time_max_ns = 0;
  std::uint64_t raw_bytes = 0;
  std::size_t row_groups = 0;
};

// Belongs to one thread. Rows are given in the order in which queries return them: `_time`
// descending, equal times as the caller orders them; they keep that order.
//
// Holds the rows of one row group (row_group_rows, row_group_bytes, row_group_cells), what they
// encode to, a band and the footer. After an error the writer must not be used again, and what the
// sink got is no segment.
class SegmentWriter {
 public:
  SegmentWriter(ByteSink& sink, WriterOptions options);
  ~SegmentWriter();

  // `batch` has a `_time` column without nulls (kTimestamp) and none later than the row
  // before it. Strings are borrowed until the row group is written. Fields with empty or doubled
  // names must not occur. Errors: kInvalidArgument (no `_time`, rows out of order), those of the
  // sink.
  Result<> add(const event::EventBatch& batch);

  // Ends the row group at hand: the rows given so far do not share one with those that follow.
  Result<> cut();
  // Row groups between these two calls form one stripe (stripes.h): each has its rows in order, but
  // they may overlap in time. Both calls cut().
  Result<> begin_stripe();
  Result<> end_stripe();
  // Takes a row group of another segment as it is, all checksums compared: as add() of its rows,
  // between two cut()s. `tie_breaks`, one for each row, replace its
  // own (stripes.h). Errors: as add(), kCorruption, those of the source.
  Result<> copy_row_group(const std::shared_ptr<const SegmentReader>& input, std::size_t row_group,
                          const event::Column* tie_breaks = nullptr);

  // Writes the remaining rows and the sections, which may read the inputs of copied row groups.
  // Only finish() may follow, which otherwise does this itself.
  Result<> seal();
  // Writes what is left and the footer. `sources` are stored as given (row counts not checked).
  // A segment without rows is one, too.
  Result<SegmentInfo> finish(std::vector<OffsetRange> sources);

  std::uint64_t rows() const;
  // Bytes encoded so far: for cutting segments at a size.
  std::uint64_t size_bytes() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace lynxdb::segment
