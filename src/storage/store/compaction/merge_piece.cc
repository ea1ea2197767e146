#include "storage/store/compaction/merge_piece.h"

#include <string>
#include <vector>

#include "storage/segment/log_positions.h"
#include "storage/segment/stripes.h"

namespace lynxdb::storage {
namespace {

Result<event::EventBatch> read_unpacked(const segment::SegmentReader& reader, std::size_t row_group,
                                        const segment::RowIds& rows) {
  std::vector<std::string> names = reader.field_names(row_group);
  if (rows.size() == reader.footer().row_groups[row_group].rows) {
    event::EventBatch batch = TRY(reader.read(row_group, names));
    segment::unpack_log_offsets(batch);
    return batch;
  }
  event::EventBatch batch = TRY(reader.read_rows(row_group, names, rows));
  // An offset can be unpacked only with all those before it.
  names = {std::string(segment::kLogPartition), std::string(segment::kLogOffset)};
  event::EventBatch positions = TRY(reader.read(row_group, names));
  segment::unpack_log_offsets(positions);
  if (const event::ColumnPtr* offsets = positions.find(segment::kLogOffset))
    batch.set(segment::kLogOffset, event::take(*offsets, rows));
  return batch;
}

}  // namespace

Result<std::unique_ptr<MergePiece>> read_merge_piece(const segment::SegmentReader& reader,
                                                     std::size_t row_group,
                                                     const segment::RowIds& rows) {
  auto piece = std::make_unique<MergePiece>();
  event::EventBatch& events = piece->events;
  events = TRY(read_unpacked(reader, row_group, rows));
  const event::ColumnPtr* time = events.find(event::kTime);
  if (time == nullptr || (*time)->kind() != event::Kind::kTimestamp || (*time)->has_nulls())
    return Error{ErrorCode::kCorruption, "a row group without _time"};
  piece->times = (*time)->int_values();
  if (const event::ColumnPtr* ties = events.find(segment::kTieBreak)) {
    if ((*ties)->kind() != event::Kind::kInt || (*ties)->has_nulls())
      return Error{ErrorCode::kCorruption, "a row group with invalid tie-breaks"};
    piece->tie_breaks = *ties;
    events.remove(segment::kTieBreak);
  }
  piece->bytes_per_row = events.memory_bytes() / events.rows();
  return piece;
}

}  // namespace lynxdb::storage
