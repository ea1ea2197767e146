// What several slices of one unit need and the first of them finds out: its times, the rows that
// pass the query's filters, the events of a batch that is parked.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <memory>
#include <optional>
#include <utility>

#include "data/event/column.h"
#include "platform/base/memory_budget.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "query/engine/transforms/row_mask.h"
#include "storage/store/read_view.h"

namespace lynxdb::scan {

// Bytes that the findings of one scan may hold together. Beyond it slices find out for themselves.
class FindingsRoom {
 public:
  // `pool` may be null, and outlives it.
  explicit FindingsRoom(base::MemoryBudget* pool = nullptr)
      : budget_(std::min(kBytesMax, pool == nullptr ? SIZE_MAX : pool->limit_bytes() / 64), pool) {}
  ~FindingsRoom() { give(budget_.used_bytes()); }

  bool take(std::size_t bytes) { return budget_.try_reserve(bytes); }
  void give(std::size_t bytes) { budget_.release(bytes); }

 private:
  static constexpr std::size_t kBytesMax = std::size_t{64} << 20U;

  base::MemoryBudget budget_;
};

// Of one unit, for the slices that were announced. Thread-safe; slices that ask while another
// one looks wait for it.
class UnitFindings {
 public:
  UnitFindings() = default;
  // Before the first slice begins.
  void expect_slice() { ++slices_left_; }

  // `find` gives a Result<event::ColumnPtr> of times, one for each row.
  template <typename Find>
  Result<event::ColumnPtr> times(FindingsRoom& room, Find&& find) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    if (times_ != nullptr) return times_;
    event::ColumnPtr found = TRY(find());
    if (slices_left_ > 1 && keep(found->size() * sizeof(std::int64_t), room)) times_ = found;
    return found;
  }

  // The rows of the unit's whole time that pass the filters, if read-ahead has found them. Under a
  // limit without an order, only the first so many.
  void set_filtered(FindingsRoom& room, const query::RowMask& rows) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    if (slices_left_ > 0 && keep(rows.rows() / 8, room)) filtered_ = rows;
  }
  std::optional<query::RowMask> filtered() EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    return filtered_;
  }

  // Whether a slice other than the one that asks is still to come, or under way.
  bool is_shared() const { return slices_left_ > 1 || has_passing_; }

  // `find` gives a Result<query::RowMask>, and may ask for the other findings.
  template <typename Find>
  Result<query::RowMask> passing(FindingsRoom& room, Find&& find) EXCLUDES(passing_mutex_, mutex_) {
    const base::MutexLock finding(passing_mutex_);
    if (passing_) return *passing_;
    query::RowMask found = TRY(find());
    const base::MutexLock lock(mutex_);
    if (slices_left_ > 1 && keep(found.rows() / 8, room)) passing_ = found;
    has_passing_ = passing_.has_value();
    return found;
  }

  // Of a batch that is not flushed; read once where it is parked.
  Result<storage::EventsPtr> events(FindingsRoom& room, const storage::TailBatch& tail)
      EXCLUDES(mutex_) {
    if (tail.events != nullptr) return tail.events;
    const base::MutexLock lock(mutex_);
    if (events_ != nullptr) return events_;
    storage::EventsPtr found = TRY(tail.read());
    if (slices_left_ > 1 && keep(found->memory_bytes(), room)) events_ = found;
    return found;
  }

  // The last slice takes the findings with it.
  void slice_done(FindingsRoom& room) EXCLUDES(passing_mutex_, mutex_) {
    if (--slices_left_ > 0) return;
    const base::MutexLock finding(passing_mutex_);
    const base::MutexLock lock(mutex_);
    times_ = nullptr;
    passing_.reset();
    filtered_.reset();
    events_ = nullptr;
    room.give(std::exchange(bytes_, 0));
  }

 private:
  bool keep(std::size_t bytes, FindingsRoom& room) REQUIRES(mutex_) {
    if (!room.take(bytes)) return false;
    bytes_ += bytes;
    return true;
  }

  base::Mutex passing_mutex_;  // Taken before the other.
  std::optional<query::RowMask> passing_ GUARDED_BY(passing_mutex_);
  std::atomic<bool> has_passing_{false};
  base::Mutex mutex_;
  event::ColumnPtr times_ GUARDED_BY(mutex_);
  std::optional<query::RowMask> filtered_ GUARDED_BY(mutex_);
  storage::EventsPtr events_ GUARDED_BY(mutex_);
  std::size_t bytes_ GUARDED_BY(mutex_) = 0;
  std::atomic<std::size_t> slices_left_{0};
};

}  // namespace lynxdb::scan
