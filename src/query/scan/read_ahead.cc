#include "query/scan/read_ahead.h"

#include <algorithm>
#include <chrono>
#include <deque>
#include <iterator>
#include <optional>
#include <utility>

#include "platform/base/runtime.h"
#include "platform/base/stop_scope.h"
#include "query/execution/cpu_turns.h"
#include "query/scan/slice_batches.h"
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
// Whole chunks of no more than this take less time than another round.
constexpr std::uint64_t kSmallBatchBytes = std::uint64_t{256} << 10U;
// Row groups that read more than expected overfill the room by at most its inverse.
constexpr double kFetchedShareMin = 1.0 / 8;
// With fewer matches than one in so many, a look at the first rows only costs another round.
constexpr std::uint64_t kRowsPerRare = 4096;
// After that, as when the cache is too small, the worker fetches for itself.
constexpr int kTriesMax = 12;

std::size_t first_reach(const query::ScanRequest& request, bool is_first_wave) {
  if (wants_few(request)) return is_first_wave ? kFirstReachForFew : kFirstReach;
  return request.any_order && !request.limit ? kFirstReachForAll : kFirstReach;
}

// A query that is paused must not keep the threads that fetch for all others.
bool take_turn_soon(const Fetches& fetches) {
  constexpr std::chrono::seconds kPatience{1};
  const auto end = base::steady_now() + kPatience;
  const auto is_late = [&] { return base::steady_now() > end || fetches.must_stop(); };
  const base::StopScope scope(is_late);
  query::TurnScope::take();
  return !is_late();
}

}  // namespace

struct ReadAhead::Task {
  std::uint32_t unit = 0;
  std::size_t columns_end = 0;  // Of its ranges in those of the batch.
  bool is_late = false;
  std::optional<query::RowMask> rows{};  // Whose fields are wanted, once they are known.
};

// Row groups of one segment that are fetched together.
struct ReadAhead::Batch : std::enable_shared_from_this<Batch> {
  std::vector<Task> tasks;
  std::vector<io::ByteRange> columns;  // Whole chunks.
  std::vector<io::ByteRange> first;    // Fetched without trying anything.
  bool has_rounds = false;
  std::uint64_t missing_bytes = 0;  // Of `first`.
  std::uint64_t fetched_bytes = 0;
  // A worker keeps its place in the queue for turns. In a long one, it would never get any.
  bool is_run_by_worker = false;
  bool is_put_off = false;  // It got no turn, and is to be run again.
  // Under the mutex.
  bool is_started = false;
  std::optional<Result<>> result;
};

ReadAhead::ReadAhead(RemoteSegments& remote, const UnitScan& scan, std::span<const Unit> units,
                     std::span<UnitFindings> findings, std::span<const TimeSlice> slices,
                     FetchAccount& account, std::function<bool()> must_stop, bool is_first_wave)
    : remote_(remote),
      cache_(remote.cache()),
      scan_(scan),
      units_(units),
      findings_(findings),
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

bool ReadAhead::is_taken(std::uint32_t unit) {
  const base::MutexLock lock(mutex_);
  return items_[unit].is_taken;
}

void ReadAhead::begin_slice(std::size_t slice) {
  const base::MutexLock lock(mutex_);
  needed_ = std::max(needed_, needed_by_[slice]);
  // As long as events in memory suffice, the object store is left alone.
  if (needed_ > 0) advance();
}

// A worker never waits for a batch that has not begun, so a busy pool cannot block it.
Result<> ReadAhead::await(std::uint32_t unit) {
  if (!is_remote(unit)) return {};
  const base::MutexLock lock(mutex_);
  // The room may be taken by row groups of other segments that come later.
  const auto upcoming = std::span(order_).subspan(positions_[unit]);
  plan(upcoming.first(std::min(upcoming.size(), reach_)));
  start_if_cold();
  if (const BatchPtr batch = is_cold_ ? items_[unit].batch : nullptr) {
    while (!batch->result) {
      run(*batch, /*by_worker=*/true);
      FetchScope worker(account_);
      worker.set_waiting(true);
      while (batch->is_started && !batch->result) fetched_.wait(mutex_);
      worker.set_waiting(false);
    }
    if (!*batch->result) return *batch->result;
  }
  items_[unit].is_taken = true;
  return {};
}

void ReadAhead::scanned(std::uint32_t unit, bool had_rows) {
  if (!is_remote(unit)) return;
  const base::MutexLock lock(mutex_);
  release(unit);
  if (std::exchange(items_[unit].is_scanned, true)) return;
  // Who has found some of a few rows may be content with them: the next slice tells.
  const bool may_end = had_rows && wants_few(scan_.request);
  reach_ = std::min(kReachMax, reach_ + (may_end ? 1 : kReachGrowth));
  if (!may_end || !scan_.request.limit) advance();
}

void ReadAhead::come_back(const RowsByUnit& rows) {
  const base::MutexLock lock(mutex_);
  for (const auto& [unit, ids] : rows) {
    Item& item = items_[unit];
    if (!is_remote(unit) || item.has_output) continue;
    item.batch = nullptr;
    item.late_rows.insert(item.late_rows.end(), ids.begin(), ids.end());
    item.is_taken = false;
    late_.push_back(unit);
  }
  advance_late();
}

void ReadAhead::passed(std::uint32_t unit) {
  const base::MutexLock lock(mutex_);
  release(unit);
  items_[unit].is_taken = true;
  advance_late();
}

void ReadAhead::release(std::uint32_t unit) { bytes_ -= std::exchange(items_[unit].bytes, 0); }

void ReadAhead::advance_late() {
  const std::uint64_t share = remote_.ahead_bytes_share();
  for (; late_planned_ < late_.size() && bytes_ < 2 * share; ++late_planned_)
    plan(std::span(late_).subspan(late_planned_));
  start_if_cold();
}

// A batch reaches twice as far as the point that triggers it. Otherwise each step of the scan would
// fetch a single row group.
void ReadAhead::advance() {
  const auto within_reach = std::span(order_).first(std::min(order_.size(), needed_ + 2 * reach_));
  const std::uint64_t share = remote_.ahead_bytes_share();
  const std::size_t end = std::min(order_.size(), needed_ + reach_);
  for (; planned_ < end && bytes_ < share; ++planned_) plan(within_reach.subspan(planned_));
  start_if_cold();
}

std::uint64_t ReadAhead::batch_bytes_max() const {
  return std::min(kFetchBatchBytesMax, remote_.ahead_bytes_max() / 4);
}

ReadAhead::BatchPtr ReadAhead::gather(std::span<const std::uint32_t> upcoming) const {
  const Unit& leader = units_[upcoming.front()];
  const auto& groups = leader.reader->footer().row_groups;
  auto batch = std::make_shared<Batch>();
  std::vector<Task>& tasks = batch->tasks;
  std::uint64_t bytes = 0;
  for (const std::uint32_t i : upcoming) {
    if (units_[i].reader != leader.reader || items_[i].batch || items_[i].is_taken) continue;
    if (bytes >= kFetchBatchBytes &&
        !segment::share_a_band(groups[units_[tasks.back().unit].row_group],
                               groups[units_[i].row_group]))
      continue;
    const std::vector<io::ByteRange> columns = column_ranges(units_[i], scan_);
    batch->columns.insert(batch->columns.end(), columns.begin(), columns.end());
    const double share = picks_rows(units_[i], scan_.request) ? fetched_share_ : 1;
    bytes += static_cast<std::uint64_t>(share * static_cast<double>(bytes_in(columns)));
    tasks.push_back({i, batch->columns.size(), !items_[i].late_rows.empty()});
    if (bytes >= batch_bytes_max() || tasks.size() == kBatchUnitsMax) break;
  }
  // Joined requests also fetch the gaps between the ranges.
  while (true) {
    batch->has_rounds = bytes_in(batch->columns) > kSmallBatchBytes &&
                        std::ranges::any_of(tasks, [&](const Task& task) {
                          return task.is_late || picks_rows(units_[task.unit], scan_.request);
                        });
    batch->first = batch->has_rounds ? std::vector<io::ByteRange>() : batch->columns;
    for (const Task& task : tasks)
      if (batch->has_rounds && !task.is_late)
        std::ranges::copy(first_ranges(units_[task.unit], scan_), std::back_inserter(batch->first));
    batch->missing_bytes = cache_.missing_bytes(object_of(leader), batch->first);
    if (batch->missing_bytes <= 2 * batch_bytes_max() || tasks.size() == 1) return batch;
    tasks.resize(tasks.size() / 2);
    batch->columns.resize(tasks.back().columns_end);
  }
}

void ReadAhead::plan(std::span<const std::uint32_t> upcoming) {
  if (items_[upcoming.front()].batch || items_[upcoming.front()].is_taken) return;
  const BatchPtr batch = gather(upcoming);
  // Cached bytes take room too, and must last until they are read. Once evicted, each row group
  // would be fetched by itself, and evict the next one.
  cache_.refresh(object_of(units_[upcoming.front()]), batch->columns);
  const auto expected = static_cast<std::uint64_t>((batch->has_rounds ? fetched_share_ : 1) *
                                                   static_cast<double>(bytes_in(batch->columns)));
  const std::uint64_t bytes_each = std::max(batch->missing_bytes, expected) / batch->tasks.size();
  for (Task& task : batch->tasks) {
    Item& item = items_[task.unit];
    item.batch = batch;
    item.has_output = !batch->has_rounds;
    item.bytes += bytes_each;
    bytes_ += bytes_each;
    if (task.is_late) task.rows.emplace(units_[task.unit].rows, false);
    for (const std::uint32_t row : std::exchange(item.late_rows, {})) task.rows->set(row);
  }
  is_cold_ = is_cold_ || batch->missing_bytes > 0;
  if (batch->missing_bytes == 0 && !batch->has_rounds)
    batch->result.emplace();
  else
    unstarted_.push_back(batch);
}

// Cached heads do not prove that the bodies are cached, but a worker's first request disproves it.
void ReadAhead::start_if_cold() {
  is_cold_ = is_cold_ || scan_.counters.fetch_requests > 0;
  if (!is_cold_) return;
  for (const BatchPtr& batch : std::exchange(unstarted_, {}))
    fetches_.add([this, batch]() -> Result<> {
      const FetchScope scope(account_, FetchScope::Reader::kAhead);
      const base::MutexLock lock(mutex_);
      bool is_wanted = false;
      for (const Task& task : batch->tasks) is_wanted = is_wanted || !items_[task.unit].is_taken;
      if (is_wanted) run(*batch, /*by_worker=*/false);
      return batch->result.value_or(Result<>());
    });
}

void ReadAhead::run(Batch& batch, bool by_worker) {
  if (std::exchange(batch.is_started, true)) return;
  batch.is_run_by_worker = by_worker;
  mutex_.unlock();
  Result<> result = fetch(batch);
  mutex_.lock();
  fetched_.notify_all();
  if (std::exchange(batch.is_put_off, false)) {
    batch.is_started = false;
    unstarted_.push_back(batch.shared_from_this());
    return;
  }
  if (batch.has_rounds) {
    const double share =
        static_cast<double>(batch.fetched_bytes) / static_cast<double>(bytes_in(batch.columns));
    fetched_share_ = std::clamp((fetched_share_ + share) / 2, kFetchedShareMin, 1.0);
  }
  batch.tasks.clear();
  batch.result = std::move(result);
}

Result<> ReadAhead::fetch(Batch& batch) {
  TRY(bring(batch, batch.first));
  if (!batch.has_rounds) return {};
  const bool are_rare = rows_tried_ > kRowsPerRare * (rows_found_ + 1);
  TRY(in_rounds(batch, [&](Task& task, std::vector<io::ByteRange>&) -> Result<> {
    if (task.rows) return {};
    task.rows = TRY(try_filters(units_[task.unit], scan_, are_rare));
    findings_[task.unit].set_filtered(scan_.findings_room, *task.rows);
    rows_tried_ += task.rows->rows();
    rows_found_ += task.rows->count();
    const base::MutexLock lock(mutex_);
    if (!task.rows->any()) release(task.unit);
    return {};
  }));
  // While few rows pass, all come out. Coming back for them would take rounds for each slice.
  const std::optional<query::ScanLimit>& limit = scan_.request.limit;
  const bool all_come_out = !limit || (limit->order.empty() && rows_found_ <= limit->rows);
  return in_rounds(batch, [&](Task& task, std::vector<io::ByteRange>& wanted) -> Result<> {
    if (!task.rows || !task.rows->any()) return {};
    const RowFields which = task.is_late || all_come_out ? RowFields::kOutput : RowFields::kRanking;
    TRY(try_fields(units_[task.unit], scan_, *task.rows, which, wanted));
    const base::MutexLock lock(mutex_);
    if (!task.is_late) items_[task.unit].has_output = all_come_out;
    return {};
  });
}

// Other errors of a step are left to the worker, which meets them if it gets that far.
Result<> ReadAhead::in_rounds(Batch& batch, const Step& step) {
  std::deque<std::pair<Task*, int>> open;  // With the number of tries.
  for (Task& task : batch.tasks) open.emplace_back(&task, 0);
  while (!open.empty() && !batch.is_put_off) {
    std::vector<io::ByteRange> wanted;
    {
      const query::TurnScope turn(scan_.execution.cpu);
      FetchScope scope(account_);
      scope.defer_misses(wanted);
      std::uint64_t bytes = 0;
      for (std::size_t left = open.size(); left > 0 && bytes <= batch_bytes_max(); --left) {
        const auto [task, tries] = open.front();
        open.pop_front();
        if (is_taken(task->unit)) continue;
        if (batch.is_run_by_worker)
          query::TurnScope::take();
        else
          batch.is_put_off = !take_turn_soon(fetches_);
        if (batch.is_put_off) return {};
        const auto room = await_decoding_room(units_[task->unit], scan_);
        if (base::must_stop()) return {};
        const std::size_t known = wanted.size();
        const Result<> done = step(*task, wanted);
        if (!done && done.error().cause == base::ErrorCause::kNotFetched && tries + 1 < kTriesMax)
          open.emplace_back(task, tries + 1);
        bytes += bytes_in(std::span(wanted).subspan(known));
      }
    }
    TRY(bring(batch, wanted));
  }
  return {};
}

Result<> ReadAhead::bring(Batch& batch, std::span<const io::ByteRange> ranges) {
  const io::RangeCache::Object object = object_of(units_[batch.tasks.front().unit]);
  const std::uint64_t bytes = cache_.missing_bytes(object, ranges);
  if (bytes == 0) return {};
  batch.fetched_bytes += bytes;
  FetchScope scope(account_);
  scope.set_waiting(true);
  Result<> done = cache_.fetch(object, ranges, &scope);
  scope.set_waiting(false);
  if (done) return {};
  return storage::object_read_error(std::move(done).error(), std::string(object.key));
}

}  // namespace lynxdb::scan
