#include "storage/store/compaction/merge_piece.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "storage/segment/stripes.h"

namespace lynxdb::storage {
namespace {

// Null if the rows have none.
Result<event::ColumnPtr> checked_tie_breaks(const event::EventBatch& rows) {
  const event::ColumnPtr* ties = rows.find(segment::kTieBreak);
  if (ties == nullptr) return event::ColumnPtr();
  const auto is_valid = [](std::int64_t tie) { return std::in_range<std::uint32_t>(tie); };
  if ((*ties)->kind() != event::Kind::kInt || (*ties)->has_nulls() ||
      !std::ranges::all_of((*ties)->int_values(), is_valid))
    return Error{ErrorCode::kCorruption, "a row group with invalid tie-breaks"};
  return *ties;
}

}  // namespace

Result<event::ColumnPtr> raised_tie_breaks(const segment::SegmentReader& reader,
                                           std::size_t row_group, std::int64_t raise) {
  const std::vector<std::string> names{std::string(segment::kTieBreak)};
  const event::ColumnPtr stored = TRY(checked_tie_breaks(TRY(reader.read(row_group, names))));
  std::vector<std::int64_t> ties(reader.footer().row_groups[row_group].rows, raise);
  if (stored != nullptr)
    for (std::size_t row = 0; row < ties.size(); ++row) ties[row] += stored->int_values()[row];
  return event::Column::ints(std::move(ties));
}

Result<std::unique_ptr<MergePiece>> read_merge_piece(const segment::SegmentReader& reader,
                                                     std::size_t row_group,
                                                     const segment::RowIds& rows) {
  auto piece = std::make_unique<MergePiece>();
  event::EventBatch& events = piece->events;
  const std::vector<std::string> names = reader.field_names(row_group);
  const bool is_whole = rows.size() == reader.footer().row_groups[row_group].rows;
  // Scattered rows fetch the body of each column by itself, so the cache gets them all at once.
  if (!is_whole) TRY(reader.source()->read_many(reader.ranges(row_group, names)));
  events = TRY(is_whole ? reader.read(row_group, names) : reader.read_rows(row_group, names, rows));
  const event::ColumnPtr* time = events.find(event::kTime);
  if (time == nullptr || (*time)->kind() != event::Kind::kTimestamp || (*time)->has_nulls())
    return Error{ErrorCode::kCorruption, "a row group without _time"};
  piece->times = (*time)->int_values();
  piece->tie_breaks = TRY(checked_tie_breaks(events));
  events.remove(segment::kTieBreak);
  piece->bytes_per_row = events.memory_bytes() / events.rows();
  return piece;
}

}  // namespace lynxdb::storage
