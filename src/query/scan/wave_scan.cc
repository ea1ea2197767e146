#include "query/scan/wave_scan.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "platform/base/shortcuts.h"
#include "platform/base/stop_scope.h"
#include "query/execution/cpu_turns.h"
#include "query/execution/scan_memory.h"
#include "query/scan/extremes.h"
#include "query/scan/unit_reader.h"

namespace lynxdb::scan {
namespace {

using event::EventBatch;

// Rows of a slice: what is decoded, merged and handed on at once.
constexpr std::uint64_t kSliceRows = 65'536;
constexpr std::uint64_t kSliceRowsMin = 1'024;
// How many rows are read at first for each that must pass the query's filters.
constexpr std::uint64_t kReadPerPassing = 16;

// A slice that turns out too large for a batch is read again in parts. It may get twice these rows.
std::uint64_t slice_rows_max(std::span<const Unit> units, const UnitScan& scan) {
  if (units.empty() || !scan.request.filters.empty() || scan.request.limit) return kSliceRows;
  const std::size_t row_bytes = decoded_row_bytes(units[units.size() / 2], scan) + 1;
  return std::clamp<std::uint64_t>(query::batch_bytes_max(scan.execution) / (2 * row_bytes),
                                   query::kBatchRows, kSliceRows);
}

}  // namespace

WaveScan::WaveScan(SharedScan& shared, std::vector<Unit> units, bool is_first, bool is_last)
    : shared_(shared),
      scan_(shared.scan),
      units_(std::move(units)),
      is_only_wave_(is_first && is_last) {
  const query::ScanRequest& request = scan_.request;
  if (!request.window)
    count_skipped(scan_.counters.row_groups_skipped, event::Skip::kStats,
                  drop_units_without(request.extremes, units_));
  // In the order in which their rows come where these are equal in all else (time_slices.cc).
  if (shared.limit != nullptr)
    std::ranges::stable_sort(units_, std::greater(), &Unit::uncut_high_ns);
  if (shared.top) {
    // First the units that may have the best rows, which then rule out the others.
    base::note_taken(base::Shortcut::kBestRows);
    for (const std::uint32_t i : most_promising_first(units_, *shared.limit))
      slices_.push_back({.time = units_[i].time, .units = {i}});
  } else if (request.any_order) {
    for (std::uint32_t i = 0; i < units_.size(); ++i)
      slices_.push_back({.time = units_[i].time, .units = {i}});
  } else {
    const std::uint64_t most = slice_rows_max(units_, scan_);
    slices_ = make_slices(units_, std::min(first_slice_rows(), most), most);
  }
  prepare_slices(is_first);
}

WaveScan::WaveScan(SharedScan& shared, Finalists::OfWave finalists)
    : shared_(shared),
      scan_(shared.scan),
      units_(std::move(finalists.units)),
      final_rows_(std::move(finalists.rows)),
      slices_(1) {
  for (const auto& [unit, rows] : final_rows_) slices_.front().units.push_back(unit);
  prepare_slices(/*is_first=*/false);
}

void WaveScan::prepare_slices(bool is_first) {
  findings_ = std::vector<UnitFindings>(units_.size());
  for (const TimeSlice& slice : slices_)
    for (const std::uint32_t i : slice.units) findings_[i].expect_slice();
  if (shared_.opener.remote() != nullptr)
    ahead_.emplace(
        *shared_.opener.remote(), scan_, units_, findings_, slices_, shared_.account,
        [this] { return shared_.must_stop(); }, is_first);
}

void WaveScan::prefetch() {
  // The best rows of the previous wave may rule out all of this one.
  if (ahead_ && !slices_.empty() && !shared_.top) ahead_->begin_slice(0);
}

std::uint64_t WaveScan::first_slice_rows() const {
  // Of a row group no more is read than it takes to find the rows, whatever the slice holds.
  if (shared_.limit != nullptr && !units_.empty() && units_.front().tail == nullptr)
    return kSliceRows;
  if (scan_.request.rows_wanted > 0)
    return std::clamp(scan_.request.rows_wanted, kSliceRowsMin, kSliceRows);
  if (scan_.request.passing_wanted == 0 || scan_.request.passing_wanted >= kSliceRows)
    return kSliceRows;
  return std::clamp(scan_.request.passing_wanted * kReadPerPassing, kSliceRowsMin, kSliceRows);
}

template <typename Use>
Result<> WaveScan::with_reader(std::uint32_t i, const Use& use) {
  TRY(scan_.execution.cancellation.check());
  const Unit& unit = units_[i];
  if (unit.tail != nullptr) return use(*TRY(open_tail_reader(unit, scan_, findings_[i])));
  Result<> done = [&]() -> Result<> {
    if (ahead_) TRY(ahead_->await(i));
    const auto room = await_decoding_room(unit, scan_);
    if (base::must_stop()) return {};
    return use(*open_row_group_reader(unit, scan_, findings_[i]));
  }();
  if (!done) return shared_.opener.failed(std::move(done).error(), unit.object_key, unit.is_staged);
  return {};
}

// `rows_max`: 0 for all.
Result<> WaveScan::scan_slice(std::size_t number, std::uint64_t rows_max, SliceBatches& out) {
  const TimeSlice& slice = slices_[number];
  if (ahead_) ahead_->begin_slice(number);
  const OrderColumns order = slice.units.size() > 1 || shared_.keeps_order || scan_.request.window
                                 ? OrderColumns::kYes
                                 : OrderColumns::kNo;
  // Most units of a slice have none of its first few rows.
  std::optional<BestRows> best;
  if (rows_max > 0 && slice.units.size() > 1)
    best.emplace(query::ScanLimit{.rows = rows_max}, scan_.execution);
  out.begin(order);
  for (const std::uint32_t i : slice.units) {
    if (best && !best->may_gain_from(units_[i])) {
      if (ahead_) ahead_->passed(i);
      continue;
    }
    bool has_rows = false;
    TRY(with_reader(i, [&](UnitReader& reader) -> Result<> {
      query::RowMask rows = TRY(passing_rows(reader, units_[i], overlap(slice.time, units_[i].time),
                                             scan_, findings_[i], number == 0 ? rows_max : 0));
      has_rows = rows.any();
      if (!has_rows) return {};
      if (rows_max > 0) {
        reader.keep_first(rows_max, rows);
        base::note_taken(base::Shortcut::kScanLimit);
      }
      if (best) return best->add(i, reader, rows);
      return out.add(i, reader, std::move(rows));
    }));
    if (ahead_) ahead_->scanned(i, has_rows);
    if (!best) findings_[i].slice_done(scan_.findings_room);
  }
  if (!best) return {};
  Result<> fetched = fetch_best(best->rows_by_unit(), out);
  for (const std::uint32_t i : slice.units) findings_[i].slice_done(scan_.findings_room);
  return fetched;
}

// In a single wave, all rows come in the batch of the slice that is done last.
Result<> WaveScan::scan_top(std::size_t slice, SliceBatches& out) {
  if (!final_rows_.empty()) return fetch_best(final_rows_, out);
  const std::uint32_t i = slices_[slice].units.front();
  if (shared_.top->may_gain_from(units_[i])) {
    if (ahead_) ahead_->begin_slice(slice);
    TRY(with_reader(i, [&](UnitReader& reader) -> Result<> {
      const query::RowMask rows =
          TRY(passing_rows(reader, units_[i], units_[i].time, scan_, findings_[i], 0));
      return rows.any() ? shared_.top->add(shared_.finalists.first_number() + i, reader, rows)
                        : Result<>();
    }));
    if (ahead_) ahead_->scanned(i, false);
  } else if (ahead_) {
    ahead_->passed(i);
  }
  findings_[i].slice_done(scan_.findings_room);
  if (++top_units_done_ < units_.size()) return {};
  if (is_only_wave_) return fetch_best(shared_.top->rows_by_unit(), out);
  shared_.finalists.add_wave(units_, shared_.top->rows_by_unit());
  return {};
}

Result<> WaveScan::fetch_best(const RowsByUnit& rows_by_unit, SliceBatches& out) {
  const OrderColumns order =
      rows_by_unit.size() > 1 || shared_.keeps_order ? OrderColumns::kYes : OrderColumns::kNo;
  if (ahead_) ahead_->come_back(rows_by_unit);
  out.begin(order);
  for (const auto& [unit, rows] : rows_by_unit) {
    TRY(with_reader(unit, [&](UnitReader& reader) -> Result<> {
      query::RowMask mask(reader.rows(), false);
      for (const std::uint32_t row : rows) mask.set(row);
      return out.add(unit, reader, std::move(mask));
    }));
    if (ahead_) ahead_->passed(unit);
  }
  return {};
}

Result<WaveScan::Slice> WaveScan::next_slice() {
  Slice unfinished;
  {
    const base::MutexLock lock(mutex_);
    if (!unfinished_.empty())
      unfinished = std::move(unfinished_.extract(unfinished_.begin()).mapped());
  }
  if (unfinished.rows != nullptr) {
    query::TurnScope::take();
    return unfinished;
  }
  // Looked at first: these rows are then all of slices before the one that is taken here.
  const std::uint64_t given = shared_.events.load();
  const bool is_head = shared_.limit != nullptr && !shared_.top;
  const std::size_t number = next_slice_.fetch_add(1);
  if (number >= slices_.size()) return Slice();
  query::TurnScope::take();
  auto rows = std::make_unique<SliceBatches>(
      scan_, units_, shared_.keeps_order,
      [this](std::uint32_t i, const SliceBatches::UseReader& use) { return with_reader(i, use); });
  if (shared_.top || !final_rows_.empty())
    TRY(scan_top(number, *rows));
  else if (!is_head || given < shared_.limit->rows)
    TRY(scan_slice(number, is_head ? shared_.limit->rows - given : 0, *rows));
  return Slice{number * kSequencesPerSlice, std::move(rows)};
}

Result<std::optional<EventBatch>> WaveScan::next() {
  if (scan_.stopped.load(std::memory_order_relaxed)) return std::optional<EventBatch>();
  const auto asks = [this] { return shared_.must_stop(); };
  const base::StopScope scope(asks);
  const FetchScope fetching(shared_.account);
  Result<Slice> scanned = next_slice();
  if (scanned && scanned->rows == nullptr) return std::optional<EventBatch>();
  Result<EventBatch> taken = scanned ? scanned->rows->take() : scanned.error();
  const query::Cancellation& cancellation = scan_.execution.cancellation;
  // Who waited for the object store until the time was over is told of the store.
  const bool waited = !taken && taken.error().code == ErrorCode::kUnavailable;
  if (!waited || cancellation.cancelled()) TRY(cancellation.check());
  if (scan_.stopped.load(std::memory_order_relaxed)) return std::optional<EventBatch>();
  EventBatch batch = TRY(std::move(taken));
  Slice& slice = *scanned;
  shared_.events += batch.rows();
  if (shared_.marks_batches && batch.rows() > 0)
    batch.set(query::kFilteredField, event::Column::nulls(batch.rows()));
  const std::uint64_t sequence = slice.sequence++;
  if (slice.rows->has_more()) {
    batch.set_sequence(sequence);
    const base::MutexLock lock(mutex_);
    unfinished_.emplace(sequence, std::move(slice));
  } else {
    batch.set_sequence(sequence, (sequence / kSequencesPerSlice + 1) * kSequencesPerSlice);
    ++scan_.counters.slices_done;
  }
  return std::optional<EventBatch>(std::move(batch));
}

}  // namespace lynxdb::scan
