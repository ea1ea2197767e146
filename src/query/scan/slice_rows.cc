#include "query/scan/slice_rows.h"

#include <algorithm>
#include <utility>

#include "platform/base/stop_scope.h"
#include "query/execution/scan_memory.h"
#include "query/scan/late_rows.h"
#include "query/scan/newest_first.h"

namespace lynxdb::scan {
namespace {

Result<std::vector<std::string>> sparse_fields_of(const Unit& unit, UnitReader& reader,
                                                  std::size_t rows) {
  std::vector<std::string> names;
  if (unit.tail != nullptr) {
    const std::vector<std::string> all = reader.field_names();
    if (!event::is_worth_packing(all.size(), rows)) return names;
    const event::EventBatch events = TRY(reader.read_all(all));
    for (const event::Field& field : events.fields())
      if (event::is_sparse(events.rows() - field.column->null_count(), events.rows()))
        names.push_back(field.name);
    return names;
  }
  const segment::Footer& footer = unit.reader->footer();
  for (const segment::ColumnChunk& chunk : footer.row_groups[unit.row_group].columns)
    if (event::is_sparse(unit.rows - chunk.null_count, unit.rows))
      names.push_back(footer.columns[chunk.column]);
  return names;
}

}  // namespace

// Sorted.
Result<std::vector<std::string>> SliceRows::fields_to_pack(const Unit& unit, UnitReader& reader,
                                                           std::size_t rows) const {
  const query::ScanRequest& request = scan_.request;
  if (!request.all_fields) return std::vector<std::string>();
  std::vector<std::string> fields =
      scan_.reads_late_rows ? reader.field_names() : TRY(sparse_fields_of(unit, reader, rows));
  std::erase_if(fields, [&](const std::string& field) {
    return !request.matches_patterns(field) || !event::can_pack(field) || request.is_early(field);
  });
  if (!scan_.reads_late_rows && !event::is_worth_packing(fields.size(), rows)) fields.clear();
  std::ranges::sort(fields);
  return fields;
}

Result<event::ColumnPtr> SliceRows::read_packed(const Unit& unit, UnitReader& reader,
                                                const query::RowMask& rows,
                                                std::span<const std::string> fields) const {
  event::FieldPacker packer(rows.count());
  if (scan_.late_rows != nullptr)
    packer.add(event::kRowReference, *scan_.late_rows->refer_to(unit, reader.in_order(rows)));
  // A reader keeps what it decodes, so each group of columns gets a new one.
  constexpr std::size_t kCellsAtOnce = 128U << 10U;
  const std::size_t step = (kCellsAtOnce / std::max<std::size_t>(rows.count(), 1)) + 1;
  for (std::size_t begin = 0; begin < fields.size(); begin += step) {
    TRY(scan_.execution.cancellation.check());
    UnitFindings findings;
    const auto own = unit.tail == nullptr ? open_row_group_reader(unit, scan_, findings) : nullptr;
    const auto group = fields.subspan(begin, std::min(step, fields.size() - begin));
    const event::EventBatch columns = TRY((own ? *own : reader).read_in_order(group, rows));
    for (const event::Field& field : columns.fields()) packer.add(field.name, *field.column);
  }
  return packer.finish();
}

Result<> SliceRows::add(const Unit& unit, UnitReader& reader, const query::RowMask& rows) {
  const std::vector<std::string> packed = TRY(fields_to_pack(unit, reader, rows.count()));
  event::EventBatch part = TRY(fetch_rows(reader, rows, scan_, order_, packed));
  if (copies_text_) part = event::compact(part);
  if (!packed.empty() || scan_.late_rows != nullptr)
    part.set(event::kPackedFields, TRY(read_packed(unit, reader, rows, packed)));
  parts_.push_back(std::move(part));
  return {};
}

event::EventBatch SliceRows::take_merged() {
  std::vector<event::EventBatch> parts = std::exchange(parts_, {});
  if (parts.empty()) return {};
  // Compaction orders rows of one time by their segments, but a window needs the log's order.
  if (parts.size() == 1 && !scan_.request.window) return std::move(parts.front());
  const query::ScanRequest& request = scan_.request;
  const event::EventBatch all = event::concat_packing(std::move(parts), [&](std::string_view name) {
    return !request.all_fields || request.is_early(name);
  });
  return base::must_stop() ? all : all.take(rows_newest_first(all));
}

event::EventBatch SliceRows::take() {
  if (has_more()) return unpacker_.take();
  event::EventBatch batch = take_merged();
  if (order_ == OrderColumns::kYes) batch.remove(kRankColumn);
  if (order_ == OrderColumns::kYes && !keeps_order_) {
    batch.remove(kOffsetColumn);
    batch.remove(kPartitionColumn);
    if (!scan_.request.all_fields && std::ranges::count(scan_.fields, event::kTime) == 0)
      batch.remove(event::kTime);
  }
  if (scan_.request.late) return batch;
  unpacker_ = event::FieldUnpacker(std::move(batch), query::batch_bytes_max(scan_.execution));
  return unpacker_.take();
}

}  // namespace lynxdb::scan
