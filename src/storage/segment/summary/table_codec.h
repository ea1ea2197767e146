// The bytes of a summary (docs/formats/segment-summary.md). Decoders take any bytes. Their errors
// are kCorruption and those of the source.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "platform/base/result.h"
#include "storage/segment/byte_source.h"
#include "storage/segment/footer.h"
#include "storage/segment/summary/copy_finder.h"
#include "storage/segment/summary/table.h"

namespace lynxdb::segment::summary {

inline constexpr std::size_t kLabelsMax = 64;
inline constexpr std::size_t kSetsMax = std::size_t{1} << 19U;
inline constexpr std::size_t kCellsMax = std::size_t{1} << 22U;

// Where a table lies in the segment's file. To read less, remove labels, or empty `row_groups`
// and perhaps also `line_bytes`; the cells then have 0 there.
struct StoredTable {
  struct StoredLabel {
    std::string name;
    ByteRange bytes;
  };

  // The labels, then the other three unless they are empty.
  std::vector<ByteRange> ranges() const;
  std::uint64_t size_bytes() const;

  std::int32_t minutes = 1;
  std::int32_t first_slot = 0;  // Of the segment.
  std::int32_t last_slot = 0;
  std::uint32_t sets = 0;
  std::size_t cells = 0;
  std::vector<StoredLabel> labels{};
  ByteRange counts{};
  ByteRange line_bytes{};
  ByteRange row_groups{};
};

struct Directory {
  // The first has all labels, the shortest period and the row groups. The others are its rollups.
  std::vector<StoredTable> tables{};
  // As in ListedNames, as ascending indexes into Footer::columns.
  std::vector<std::uint32_t> attached{};
  std::vector<std::uint32_t> stream_labels{};
  bool may_have_pushed = false;
  // Unset if the writer did not look for copies. Its `streams` are left to read_stream_times().
  std::optional<CopyTimes> copies{};
  ByteRange streams{};  // Empty if there are none, or too many to record.
};

struct EncodedSummary {
  std::string bytes;
  std::string directory;
};

// `tables` are reduced and within the limits above, and their labels are columns of `footer`.
// With `copies`, there need be no tables.
EncodedSummary encode_summary(std::span<const Table> tables, const Footer& footer,
                              const std::optional<CopyTimes>& copies = {});

// Has no tables if the segment has no summary. Does no I/O.
Result<Directory> decode_directory(const Footer& footer);

// Reads Directory::streams, which is not empty.
Result<event::StreamTimes> read_stream_times(ByteRange streams, const Footer& footer,
                                             ByteSource& source);

// Holds the encoded parts of a table, and decodes one label or page of cells at a time.
class TableReader {
 public:
  static Result<TableReader> fetch(StoredTable stored, ByteSource& source);

  const StoredTable& stored() const { return stored_; }
  Result<Label> label(std::size_t index) const;
  bool has_cells() const { return cells_read_ < stored_.cells; }
  // Appends the next page. Sets and slots are checked; row groups are not.
  Result<> read_cells(std::vector<Cell>& cells);
  Result<Table> read_table();

 private:
  TableReader(StoredTable stored, std::vector<SharedBytes> parts);

  StoredTable stored_;
  std::vector<SharedBytes> parts_;  // What is left of each of stored_.ranges().
  std::size_t cells_read_ = 0;
};

}  // namespace lynxdb::segment::summary
