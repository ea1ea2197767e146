#include "query/scan/read_ahead.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "platform/io/byte_ranges.h"
#include "query/scan/unit_ranges.h"
#include "storage/segment/band.h"
#include "storage/store/object_source.h"

namespace lynxdb::scan {
namespace {

// In row groups beyond those of the slices that have begun.
constexpr std::size_t kFirstReachForFew = 1;
constexpr std::size_t kFirstReach = 16;
constexpr std::size_t kFirstReachForAll = 256;
constexpr std::size_t kReachGrowth = 3;
constexpr std::size_t kReachMax = 1024;
constexpr std::size_t kBatchUnitsMax = 512;
// A batch of this size only completes its band: splitting one costs a request for each column.
constexpr std::uint64_t kFetchBatchBytes = std::uint64_t{8} << 20U;
constexpr std::uint64_t kFetchBatchBytesMax = std::uint64_t{24} << 20U;
// One row group with rows says nothing about the next: it may be the needle.
constexpr int kWithRowsMin = 2;
// Of a larger index, only the pages that a lookup needs are read.
constexpr std::uint64_t kWholeIndexBytesMax = std::uint64_t{1} << 20U;

std::size_t first_reach(const query::ScanRequest& request, bool is_first_wave) {
  if (wants_few(request)) return is_first_wave ? kFirstReachForFew : kFirstReach;
  return request.any_order && !request.limit ? kFirstReachForAll : kFirstReach;
}

// In bytes, with a request counted as the bytes that could arrive in its time.
double fetch_cost(const std::vector<io::ByteRange>& ranges) {
  constexpr std::uint64_t kBytesPerRequest = 128U << 10U;
  std::uint64_t cost = 0;
  for (const io::ByteRange& request : io::join_into_requests(ranges))
    cost += kBytesPerRequest + request.size;
  return static_cast<double>(cost);
}

}  // namespace

// Row groups of one segment that are fetched together.
struct ReadAhead::Batch {
  std::vector<std::uint32_t> units;
  std::vector<io::ByteRange> columns;
  std::vector<std::size_t> column_ends;  // For each unit, where its ranges end in `columns`.
  std::vector<io::ByteRange> indexes;
  std::uint64_t missing_bytes = 0;
  bool has_rest = false;
  bool asks_indexes = false;  // Before it fetches the columns of the units that they leave.
  // Under the mutex.
  bool is_started = false;
  bool needs_store = false;  // Not if cached indexes rule out all that is missing.
  std::optional<Result<>> result;
};

ReadAhead::ReadAhead(RemoteSegments& remote, const UnitScan& scan, std::span<const Unit> units,
                     std::span<const TimeSlice> slices, FetchAccount& account,
                     std::function<bool()> must_stop, bool is_first_wave)
    : remote_(remote),
      cache_(remote.cache()),
      scan_(scan),
      units_(units),
      account_(account),
      positions_(units.size(), units.size()),
      items_(units.size()),
      reach_(first_reach(scan.request, is_first_wave)),
      fetches_(remote.pool(), std::move(must_stop)) {
  for (const TimeSlice& slice : slices) {
    for (const std::uint32_t i : slice.units) {
      if (positions_[i] < units.size() || !is_remote(i)) continue;
      positions_[i] = order_.size();
      order_.push_back(i);
    }
    needed_by_.push_back(order_.size());
  }
  if (!order_.empty()) remote_.begin_scan();
}

ReadAhead::~ReadAhead() {
  if (!order_.empty()) remote_.end_scan();
}

bool ReadAhead::is_remote(std::uint32_t unit) const {
  return units_[unit].reader != nullptr && !units_[unit].is_staged;
}

bool ReadAhead::wants_rest() const {
  return !picks_rows(scan_.request) || std::popcount(had_rows_) >= kWithRowsMin;
}

bool ReadAhead::lacks(std::uint32_t unit, Part part) const {
  const Item& item = items_[unit];
  if (item.is_scanned || item.access == Access::kRuledOut) return false;
  if (part == Part::kFirst) return !item.first;
  return !item.rest && (item.first || part == Part::kAll);
}

void ReadAhead::begin_slice(std::size_t slice) {
  const base::MutexLock lock(mutex_);
  needed_ = std::max(needed_, needed_by_[slice]);
  // As long as events in memory suffice, the object store is left alone.
  if (needed_ > 0) advance();
}

Result<ReadAhead::Access> ReadAhead::await(std::uint32_t unit) {
  if (!is_remote(unit)) return Access::kWithIndexes;
  const base::MutexLock lock(mutex_);
  const Item& item = items_[unit];
  // The room may be taken by row groups of other segments that come later.
  const auto upcoming = std::span(order_).subspan(positions_[unit]);
  plan(upcoming.first(std::min(upcoming.size(), reach_)), Part::kFirst);
  if (item.first) TRY(finish(*item.first));
  if (item.rest) TRY(finish(*item.rest));
  return item.access;
}

void ReadAhead::scanned(std::uint32_t unit, bool had_rows) {
  if (!is_remote(unit)) return;
  const base::MutexLock lock(mutex_);
  release(unit);
  if (std::exchange(items_[unit].is_scanned, true)) return;
  had_rows_ = static_cast<std::uint16_t>(had_rows_ << 1U | (had_rows ? 1U : 0U));
  ++scanned_;
  if (!had_rows) ++scanned_in_vain_;
  // Who has found some of a few rows may be content with them: the next slice tells.
  const bool may_end = had_rows && wants_few(scan_.request);
  reach_ = std::min(kReachMax, reach_ + (may_end ? 1 : kReachGrowth));
  if (!may_end || !scan_.request.limit) advance();
}

void ReadAhead::come_back(std::vector<std::uint32_t> units) {
  std::erase_if(units, [&](std::uint32_t unit) { return !is_remote(unit); });
  const base::MutexLock lock(mutex_);
  for (const std::uint32_t unit : units) items_[unit].is_scanned = false;
  late_.insert(late_.end(), units.begin(), units.end());
  advance_late();
}

void ReadAhead::passed(std::uint32_t unit) {
  const base::MutexLock lock(mutex_);
  release(unit);
  items_[unit].is_scanned = true;
  advance_late();
}

void ReadAhead::release(std::uint32_t unit) { bytes_ -= std::exchange(items_[unit].bytes, 0); }

void ReadAhead::advance_late() {
  const std::uint64_t share = remote_.ahead_bytes_share();
  for (; late_planned_ < late_.size() && bytes_ < 2 * share; ++late_planned_)
    plan(std::span(late_).subspan(late_planned_), Part::kAll);
}

// A batch reaches twice as far as the point that triggers it. Otherwise each step of the scan would
// fetch a single row group.
void ReadAhead::advance() {
  const auto within_reach = std::span(order_).first(std::min(order_.size(), needed_ + 2 * reach_));
  const std::uint64_t share = remote_.ahead_bytes_share();
  // What is nearest comes first, even if first parts further on have taken all the room.
  for (; wants_rest() && rest_planned_ < planned_ && bytes_ < 2 * share; ++rest_planned_)
    plan(within_reach.subspan(rest_planned_), Part::kRest);
  const std::size_t end = std::min(order_.size(), needed_ + reach_);
  for (; planned_ < end && bytes_ < share; ++planned_)
    plan(within_reach.subspan(planned_), Part::kFirst);
}

ReadAhead::BatchPtr ReadAhead::gather(std::span<const std::uint32_t> upcoming, Part part) const {
  const std::uint64_t bytes_max = std::min(kFetchBatchBytesMax, remote_.ahead_bytes_max() / 4);
  const Unit& leader = units_[upcoming.front()];
  const auto& groups = leader.reader->footer().row_groups;
  auto batch = std::make_shared<Batch>();
  batch->has_rest = part != Part::kFirst || wants_rest();
  std::uint64_t bytes = 0;
  for (const std::uint32_t i : upcoming) {
    if (units_[i].reader != leader.reader || !lacks(i, part)) continue;
    if (bytes >= kFetchBatchBytes &&
        !segment::share_a_band(groups[units_[batch->units.back()].row_group],
                               groups[units_[i].row_group]))
      continue;
    for (const io::ByteRange& range : column_ranges(units_[i], scan_, batch->has_rest)) {
      batch->columns.push_back(range);
      bytes += range.size;
    }
    batch->units.push_back(i);
    batch->column_ends.push_back(batch->columns.size());
    if (bytes >= bytes_max || batch->units.size() == kBatchUnitsMax) break;
  }
  // Joined requests also fetch the gaps between the ranges.
  while (true) {
    batch->missing_bytes = cache_.missing_bytes(object_of(leader), batch->columns);
    if (batch->missing_bytes <= 2 * bytes_max || batch->units.size() == 1) return batch;
    batch->units.resize(batch->units.size() / 2);
    batch->columns.resize(batch->column_ends[batch->units.size() - 1]);
  }
}

// Indexes are fetched if they cost less than the columns that they are likely to rule out. Few of
// the row groups that the key index has left lack matches, but most others do.
void ReadAhead::choose_access(Batch& batch) {
  constexpr double kGuessWeight = 8;  // In scanned row groups.
  constexpr std::size_t kManyUnits = 8;
  for (const std::uint32_t i : batch.units)
    for (const io::ByteRange& index : index_ranges(units_[i], scan_.request)) {
      batch.asks_indexes = true;
      if (index.size <= kWholeIndexBytesMax) batch.indexes.push_back(index);
    }
  const Unit& leader = units_[batch.units.front()];
  const std::uint64_t index_bytes = cache_.missing_bytes(object_of(leader), batch.indexes);
  if (index_bytes == 0) return;
  const double guess = leader.is_pruned_by_keys ? 0.1 : 0.9;
  const double in_vain = (static_cast<double>(scanned_in_vain_) + guess * kGuessWeight) /
                         (static_cast<double>(scanned_) + kGuessWeight);
  // Cached columns are being searched again, and indexes will save CPU time in every such search.
  batch.asks_indexes = batch.missing_bytes == 0
                           ? batch.units.size() >= kManyUnits
                           : fetch_cost(batch.indexes) < in_vain * fetch_cost(batch.columns);
  if (batch.asks_indexes)
    batch.missing_bytes += index_bytes;
  else
    for (const std::uint32_t i : batch.units) items_[i].access = Access::kWithoutIndexes;
}

void ReadAhead::plan(std::span<const std::uint32_t> upcoming, Part part) {
  if (!lacks(upcoming.front(), part)) return;
  const BatchPtr batch = gather(upcoming, part);
  if (part == Part::kFirst) choose_access(*batch);
  // Cached bytes take room too, and must last until they are read. Once evicted, each row group
  // would be fetched by itself, and evict the next one.
  const io::RangeCache::Object object = object_of(units_[upcoming.front()]);
  cache_.refresh(object, batch->columns);
  if (batch->asks_indexes) cache_.refresh(object, batch->indexes);
  std::uint64_t column_bytes = 0;
  for (const io::ByteRange& range : batch->columns) column_bytes += range.size;
  const std::uint64_t missing_each = batch->missing_bytes / batch->units.size();
  const std::uint64_t columns_each = column_bytes / batch->units.size();
  for (const std::uint32_t i : batch->units) {
    Item& item = items_[i];
    if (!item.first) item.first = batch;
    if (batch->has_rest) item.rest = batch;
    // The columns of a rest include those of the first part, which are already counted.
    const std::uint64_t bytes = std::max(item.bytes + missing_each, columns_each);
    bytes_ += bytes - std::exchange(item.bytes, bytes);
  }
  if (batch->missing_bytes == 0) {
    batch->result.emplace();
    return;
  }
  fetches_.add([this, batch]() -> Result<> {
    const FetchScope scope(account_, FetchScope::Reader::kAhead);
    const base::MutexLock lock(mutex_);
    bool is_wanted = false;
    for (const std::uint32_t i : batch->units) is_wanted = is_wanted || !items_[i].is_scanned;
    if (is_wanted) run(*batch);
    return batch->result.value_or(Result<>());
  });
}

void ReadAhead::run(Batch& batch) {
  if (std::exchange(batch.is_started, true)) return;
  mutex_.unlock();
  Result<> result = fetch(batch);
  mutex_.lock();
  batch.result = std::move(result);
  fetched_.notify_all();
}

// A worker never waits for a batch that has not begun, so a busy pool cannot block it.
Result<> ReadAhead::finish(Batch& batch) {
  if (!batch.result) run(batch);
  while (!batch.result && !batch.needs_store) fetched_.wait(mutex_);
  if (!batch.result) {
    FetchScope worker(account_);
    worker.set_waiting(true);
    while (!batch.result) fetched_.wait(mutex_);
    worker.set_waiting(false);
  }
  return *batch.result;
}

Result<> ReadAhead::fetch(Batch& batch) {
  FetchScope scope(account_);
  scope.before_waiting([&] {
    const base::MutexLock lock(mutex_);
    batch.needs_store = true;
    fetched_.notify_all();
  });
  const io::RangeCache::Object object = object_of(units_[batch.units.front()]);
  const auto bring = [&](const std::vector<io::ByteRange>& ranges) -> Result<> {
    if (cache_.missing_bytes(object, ranges) == 0) return {};
    scope.set_waiting(true);
    Result<> done = cache_.fetch(object, ranges, &scope);
    scope.set_waiting(false);
    if (done) return {};
    return storage::object_read_error(std::move(done).error(), std::string(object.key));
  };
  if (batch.asks_indexes) TRY(bring(batch.indexes));
  std::vector<io::ByteRange> columns;
  for (std::size_t i = 0; i < batch.units.size(); ++i) {
    const std::uint32_t unit = batch.units[i];
    // The scan reports a damaged index, if it gets that far.
    const Result<bool> is_left =
        batch.asks_indexes ? indexes_leave_rows(units_[unit], scan_.request) : true;
    if (!is_left && is_left.error().code != ErrorCode::kCorruption) return is_left.error();
    const base::MutexLock lock(mutex_);
    if (is_left && !*is_left) items_[unit].access = Access::kRuledOut;
    if (items_[unit].access == Access::kRuledOut) {
      release(unit);
      continue;
    }
    for (std::size_t at = i == 0 ? 0 : batch.column_ends[i - 1]; at < batch.column_ends[i]; ++at)
      columns.push_back(batch.columns[at]);
  }
  return bring(columns);
}

}  // namespace lynxdb::scan
