// Returns to the rows that a scan gave as references (query/execution/late_fields.h).
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "platform/base/mutex.h"
#include "query/execution/late_fields.h"
#include "query/scan/wave_scan.h"

namespace lynxdb::scan {

// Thread-safe, but for one fetch() at a time. It keeps the read view, and of each unit about 200
// bytes without its reader. `opener`, `execution` and `counters` outlive it.
class StoredLateRows final : public query::LateRows {
 public:
  // `request` has `late`.
  StoredLateRows(storage::ReadView view, SegmentOpener& opener, const query::ScanRequest& request,
                 query::Execution& execution, event::ScanCounters& counters);

  // A column of their references.
  event::ColumnPtr refer_to(const Unit& unit, const segment::RowIds& rows) EXCLUDES(mutex_);

  std::size_t row_bytes() const override { return row_bytes_; }
  Result<std::vector<event::ColumnPtr>> fetch(std::span<const std::int64_t> references) override
      EXCLUDES(mutex_);

 private:
  Finalists finalists_of(std::span<const std::int64_t> references) EXCLUDES(mutex_);

  const storage::ReadView view_;
  const query::ScanRequest request_;
  FindingsRoom findings_room_;
  const std::atomic<bool> stopped_{false};
  SharedScan shared_;
  std::atomic<std::size_t> row_bytes_{0};
  base::Mutex mutex_;
  // By the segment's entry or the tail's batch, and the row group. It is never iterated.
  std::map<std::pair<const void*, std::size_t>, std::int64_t> numbers_ GUARDED_BY(mutex_);
  std::vector<Unit> units_ GUARDED_BY(mutex_);
};

}  // namespace lynxdb::scan
