// What a segment says about itself: who is in it, when, and where each part lies.
//
//   segment := magic parts footer trailer
//   trailer := footer_bytes:u32 footer_crc:u32 magic        the last 16 bytes of the file
//
// A reader needs the last few kilobytes of the file, no more, to know which parts to read.
// From version 4 on, the footer is split into a head (segment_head.h) and pages that describe the
// chunks. docs/formats/segment.md gives the bytes.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "data/event/value.h"
#include "platform/base/check.h"
#include "platform/base/result.h"

namespace lynxdb::segment {

inline constexpr std::string_view kSegmentMagic = "LYNXSEG1";
inline constexpr std::size_t kTrailerBytes = 16;
inline constexpr std::size_t kRowGroupRowsMax = 65'536;

// A range of bytes of the segment.
struct ByteRange {
  std::uint64_t offset = 0;
  std::uint64_t size = 0;
  friend bool operator==(const ByteRange&, const ByteRange&) = default;
};

// Offsets [begin, end) of a partition's log are covered; `rows` of them are in this segment (the
// others belong to other indexes or time buckets).
struct OffsetRange {
  std::uint32_t partition = 0;
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
  std::uint64_t rows = 0;
  friend bool operator==(const OffsetRange&, const OffsetRange&) = default;
};

// One column of one row group. min <= every value <= max where they are not null, as
// ChunkStats says (chunk_codec.h).
struct ColumnChunk {
  std::uint32_t column = 0;               // Place in Footer::columns.
  ByteRange bytes;                        // Its head, or all of it.
  ByteRange body;                         // chunk_body.h; size 0: it is not split.
  event::Type type = event::Type::kNull;  // kNull: no values, or values of several types.
  bool mixed = false;                     // Values of several types.
  std::uint64_t null_count = 0;
  std::uint64_t distinct = 0;  // 0: unknown.
  event::Value min;
  event::Value max;
  // Columns (places in Footer::columns) without which the chunk cannot be decoded.
  std::vector<std::uint32_t> needs;
};

// The chunks of a row group. Using a list that is not loaded is a bug and fails a check, so that it
// cannot pass for a row group of nulls.
class ChunkList {
 public:
  ChunkList() = default;
  ChunkList(std::initializer_list<ColumnChunk> chunks) : chunks_(chunks) {}
  static ChunkList not_loaded() {
    ChunkList list;
    list.is_loaded_ = false;
    return list;
  }

  bool is_loaded() const { return is_loaded_; }
  const std::vector<ColumnChunk>& all() const {
    LYNXDB_CHECK(is_loaded_);
    return chunks_;
  }
  std::vector<ColumnChunk>& all() {
    LYNXDB_CHECK(is_loaded_);
    return chunks_;
  }

  auto begin() const { return all().begin(); }
  auto end() const { return all().end(); }
  auto begin() { return all().begin(); }
  auto end() { return all().end(); }
  std::size_t size() const { return all().size(); }
  bool empty() const { return all().empty(); }
  const ColumnChunk* data() const { return all().data(); }
  const ColumnChunk& operator[](std::size_t i) const { return all()[i]; }
  ColumnChunk& operator[](std::size_t i) { return all()[i]; }
  void push_back(ColumnChunk chunk) { all().push_back(std::move(chunk)); }

 private:
  std::vector<ColumnChunk> chunks_;
  bool is_loaded_ = true;
};

struct RowGroup {
  std::uint64_t rows = 0;
  std::int64_t time_min_ns = 0;
  std::int64_t time_max_ns = 0;
  ChunkList columns;              // Ascending by `column`; one that is missing is all null.
  bool continues_stripe = false;  // It may overlap the row groups before it (stripes.h).

  // Whether `columns` is known.
  bool is_loaded() const { return columns.is_loaded(); }
  const ColumnChunk* find(std::uint32_t column) const;
};

// The heads and bodies of all chunks of a row group.
std::vector<ByteRange> stored_ranges(const RowGroup& group);

// The key index or the summary (section_writer.h).
struct Section {
  ByteRange bytes;
  std::string directory;  // Covered by the head's checksum.

  bool exists() const { return bytes.size != 0 || !directory.empty(); }
};

// Describes the chunks of the row groups [begin, end).
struct DescriptionPage {
  std::size_t begin = 0;
  std::size_t end = 0;
  std::uint64_t chunks = 0;      // Of these row groups.
  std::uint64_t data_bytes = 0;  // Of their chunks, and up to version 4 their indexes.
  ByteRange bytes;
};

struct Footer {
  std::string segment_id;
  std::string index;
  std::uint32_t level = 0;
  std::uint64_t rows = 0;
  std::int64_t time_min_ns = 0;
  std::int64_t time_max_ns = 0;
  std::uint64_t raw_bytes = 0;  // Bytes of `_raw` in all: what users sent.
  std::vector<OffsetRange> sources;
  std::vector<std::string> columns;  // Names, as they came first.
  std::vector<RowGroup> row_groups;  // Newest stripe first.
  // From version 4 on.
  Section key_index{};
  Section summary{};
  std::vector<DescriptionPage> pages{};

  std::optional<std::uint32_t> column_named(std::string_view name) const;
  // An estimate, which visits every loaded chunk.
  std::size_t memory_bytes() const;
};

// Description pages, head and trailer of version 4 or 5, to follow the first `offset` bytes of the
// file. Ignores `footer.pages`.
std::string encode_paged_footer(const Footer& footer, std::uint64_t offset);

// How many bytes footer and trailer have together, from the trailer (the last kTrailerBytes of a
// file of `file_bytes`). Errors: kCorruption.
Result<std::uint64_t> footer_bytes(std::string_view trailer, std::uint64_t file_bytes);

// Reads a footer of any version, as the end of a file of `file_bytes`: checks the crc and that
// every range lies in the file and every count adds up, so that nobody has to ask again.
// From version 4 on it reads the head, and loads no row group. Errors: kCorruption.
Result<Footer> decode_footer(std::string_view bytes, std::uint64_t file_bytes);

}  // namespace lynxdb::segment
