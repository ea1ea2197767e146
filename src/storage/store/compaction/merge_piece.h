// Reads one row group of a merge's input, a piece at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "storage/segment/segment_reader.h"

namespace lynxdb::storage {

// Rows as a writer takes them: log offsets unpacked, and without the tie-break column.
struct MergePiece {
  event::EventBatch events;
  std::span<const std::int64_t> times;
  event::ColumnPtr tie_breaks;  // Ints, or null.
  std::size_t bytes_per_row = 0;

  std::int64_t tie_break(std::size_t row) const {
    return tie_breaks == nullptr ? 0 : tie_breaks->int_values()[row];
  }
};

// `rows` of the row group, at least one. Errors: the reader's, kCorruption.
Result<std::unique_ptr<MergePiece>> read_merge_piece(const segment::SegmentReader& reader,
                                                     std::size_t row_group,
                                                     const segment::RowIds& rows);

// The tie-break of each row of the row group, plus `raise`. Errors: as above.
Result<event::ColumnPtr> raised_tie_breaks(const segment::SegmentReader& reader,
                                           std::size_t row_group, std::int64_t raise);

}  // namespace lynxdb::storage
