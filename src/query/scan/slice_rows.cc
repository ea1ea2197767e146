#include "query/scan/slice_rows.h"

#include <algorithm>
#include <utility>

#include "platform/base/stop_scope.h"
#include "query/execution/budget_error.h"
#include "query/scan/attached_scan.h"
#include "query/scan/newest_first.h"

namespace lynxdb::scan {
namespace {

Result<std::uint64_t> values_in_unit(const Unit& unit, UnitReader& reader) {
  if (unit.tail != nullptr)
    return unit.tail->events != nullptr ? count_values(*unit.tail->events)
                                        : count_values(TRY(reader.read_all(reader.field_names())));
  std::uint64_t values = 0;
  for (const segment::ColumnChunk& chunk : unit.reader->footer().row_groups[unit.row_group].columns)
    values += unit.rows - chunk.null_count;
  return values;
}

}  // namespace

Result<bool> SliceRows::becomes_sparse(const Unit& unit, UnitReader& reader, std::size_t rows) {
  for (std::string& name : reader.field_names()) names_.insert(std::move(name));
  rows_ += rows;
  values_ += TRY(values_in_unit(unit, reader)) * rows / unit.rows;
  return is_too_sparse(rows_ * names_.size(), values_);
}

Result<> SliceRows::add(const Unit& unit, UnitReader& reader, const query::RowMask& rows) {
  if (scan_.request.all_fields && !sparse_ && TRY(becomes_sparse(unit, reader, rows.count()))) {
    names_.clear();
    sparse_.emplace();
    for (const event::EventBatch& part : std::exchange(parts_, {})) sparse_->add_rows(part);
  }
  if (sparse_) return add_sparse(unit, reader, rows);
  event::EventBatch part = TRY(fetch_rows(reader, rows, scan_, order_));
  parts_.push_back(copies_text_ ? event::compact(part) : std::move(part));
  return {};
}

Result<> SliceRows::add_sparse(const Unit& unit, UnitReader& reader, const query::RowMask& rows) {
  if (unit.tail != nullptr) {
    sparse_->add_rows(TRY(fetch_rows(reader, rows, scan_, order_)));
    return reserve();
  }
  std::vector<std::string> fields = {std::string(event::kTime)};
  if (order_ == OrderColumns::kYes)
    for (const std::string_view name : {kOffsetColumn, kPartitionColumn, kRankColumn})
      fields.emplace_back(name);
  event::EventBatch first = TRY(reader.read_in_order(fields, rows));
  if (names_attached_values(scan_.fields) && reader.has_attached()) {
    const segment::RowIds in_order = reader.in_order(rows);
    TRY(add_attached_values(reader, &in_order, first));
  }
  sparse_->add_rows(first);
  fields = all_fields_of(reader, scan_);
  std::erase(fields, event::kTime);
  // A reader caches what it decodes, so each group of columns gets a new one.
  constexpr std::size_t kCellsAtOnce = 512U << 10U;
  const std::size_t step = kCellsAtOnce / unit.rows + 1;
  for (std::size_t begin = 0; begin < fields.size(); begin += step) {
    const auto group = std::span(fields).subspan(begin, std::min(step, fields.size() - begin));
    UnitFindings findings;
    const auto columns = open_row_group_reader(unit, scan_, findings);
    sparse_->add_fields(TRY(columns->read_in_order(group, rows)));
    TRY(reserve());
  }
  return {};
}

Result<> SliceRows::reserve() {
  if (memory_.resize(sparse_->memory_bytes())) return scan_.execution.cancellation.check();
  Error error =
      query::out_of_memory(scan_.execution.memory, "reading events with many distinct fields");
  error.suggestion = "select the fields you need with | fields, or raise the limit";
  return error;
}

event::EventBatch SliceRows::take_merged() {
  if (sparse_) {
    if (order_ == OrderColumns::kYes && !std::exchange(is_sorted_, true)) sparse_->sort();
    return sparse_->take();
  }
  std::vector<event::EventBatch> parts = std::exchange(parts_, {});
  if (parts.empty()) return {};
  // Compaction orders rows of one time by their segments, but a window needs the log's order.
  if (parts.size() == 1 && !scan_.request.window) return std::move(parts.front());
  const event::EventBatch all = event::concat(std::exchange(parts, {}));
  return base::must_stop() ? all : all.take(rows_newest_first(all));
}

event::EventBatch SliceRows::take() {
  event::EventBatch batch = take_merged();
  if (order_ == OrderColumns::kNo) return batch;
  batch.remove(kRankColumn);
  if (keeps_order_) return batch;
  batch.remove(kOffsetColumn);
  batch.remove(kPartitionColumn);
  if (!scan_.request.all_fields && std::ranges::count(scan_.fields, event::kTime) == 0)
    batch.remove(event::kTime);
  return batch;
}

}  // namespace lynxdb::scan
