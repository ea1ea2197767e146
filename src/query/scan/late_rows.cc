#include "query/scan/late_rows.h"

#include <algorithm>

#include "data/event/packed_fields.h"
#include "query/execution/cpu_turns.h"

namespace lynxdb::scan {
namespace {

// A reference is the number of a unit, and below it a row.
constexpr std::int64_t kRowsPerUnit = std::int64_t{1} << 32U;

query::ScanRequest request_for_late_fields(const query::ScanRequest& first) {
  query::ScanRequest request;
  request.field_patterns = first.field_patterns;
  request.is_unread = first.is_unread;
  request.late = {.early = first.late->early};
  return request;
}

}  // namespace

StoredLateRows::StoredLateRows(storage::ReadView view, SegmentOpener& opener,
                               const query::ScanRequest& request, query::Execution& execution,
                               event::ScanCounters& counters)
    : view_(std::move(view)),
      request_(request_for_late_fields(request)),
      findings_room_(execution.memory.node_pool()),
      shared_{.scan = {.request = request_,
                       .indexes = {},
                       .view = view_,
                       .execution = execution,
                       .counters = counters,
                       .findings_room = findings_room_,
                       .stopped = stopped_,
                       .late_rows = this,
                       .reads_late_rows = true},
              .opener = opener,
              .account = FetchAccount(counters)} {}

event::ColumnPtr StoredLateRows::refer_to(const Unit& unit, const segment::RowIds& rows) {
  const void* const holder = unit.tail ? static_cast<const void*>(unit.tail.get()) : unit.entry;
  std::vector<std::int64_t> references(rows.begin(), rows.end());
  const base::MutexLock lock(mutex_);
  const auto [known, is_new] = numbers_.try_emplace({holder, unit.row_group}, std::ssize(units_));
  if (is_new) {
    row_bytes_ = std::max(row_bytes_.load(), decoded_row_bytes(unit, shared_.scan));
    Unit& kept = units_.emplace_back(unit);
    kept.deletes = nullptr;  // They have been applied, and end with the scan.
    if (!kept.is_staged) kept.reader.reset();
  }
  for (std::int64_t& reference : references) reference += known->second * kRowsPerUnit;
  return event::Column::ints(std::move(references));
}

Finalists StoredLateRows::finalists_of(std::span<const std::int64_t> references) {
  std::vector<Unit> units;
  RowsByUnit rows;
  const base::MutexLock lock(mutex_);
  std::int64_t last = -1;
  for (const std::int64_t reference : references) {
    const std::int64_t number = reference / kRowsPerUnit;
    if (std::exchange(last, number) != number)
      units.push_back(units_[static_cast<std::size_t>(number)]);
    rows[static_cast<std::uint32_t>(units.size() - 1)].push_back(
        static_cast<std::uint32_t>(reference % kRowsPerUnit));
  }
  Finalists finalists;
  finalists.add_wave(units, std::move(rows));
  return finalists;
}

Result<std::vector<event::ColumnPtr>> StoredLateRows::fetch(
    std::span<const std::int64_t> references) {
  const query::TurnScope turn(shared_.scan.execution.cpu);
  WaveScan wave(shared_,
                TRY(finalists_of(references).take_wave(shared_.opener, shared_.account, [this] {
                  return shared_.must_stop();
                })));
  ++shared_.scan.counters.slices_total;
  std::vector<event::ColumnPtr> cells;
  while (const std::optional<event::EventBatch> batch = TRY(wave.next()))
    if (const event::ColumnPtr* packed = batch->find(event::kPackedFields))
      cells.push_back(*packed);
  return cells;
}

}  // namespace lynxdb::scan
