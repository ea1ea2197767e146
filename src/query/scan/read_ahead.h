// Brings what a scan is about to read from the object store into the cache. The row groups of a
// segment are fetched in batches, so that the cache can join their ranges into few requests.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "platform/base/mutex.h"
#include "query/scan/fetch_account.h"
#include "query/scan/finalists.h"
#include "query/scan/remote_segments.h"
#include "query/scan/unit_scan.h"

namespace lynxdb::scan {

// Follows the order of the slices. It begins with a few row groups and reaches further with each
// one that was scanned, so a query that ends early fetches little in vain.
//
// Where a scan picks rows, a batch is fetched in rounds: each tries the filters on all its row
// groups (unit_ranges.h), and fetches together what they lacked. The rows that pass go to the
// units' findings, and further rounds bring their fields. None of this happens until the query has
// missed the cache. Thread-safe. All arguments outlive it.
class ReadAhead {
 public:
  ReadAhead(RemoteSegments& remote, const UnitScan& scan, std::span<const Unit> units,
            std::span<UnitFindings> findings, std::span<const TimeSlice> slices,
            FetchAccount& account, std::function<bool()> must_stop, bool is_first_wave);
  ~ReadAhead();

  void begin_slice(std::size_t slice) EXCLUDES(mutex_);
  // Before a unit is read: fetches its batch, or waits for it. Errors: the segment's.
  Result<> await(std::uint32_t unit) EXCLUDES(mutex_);
  void scanned(std::uint32_t unit, bool had_rows) EXCLUDES(mutex_);
  // The output fields of these rows will be read next.
  void come_back(const RowsByUnit& rows) EXCLUDES(mutex_);
  // That is done; or the unit is not scanned at all.
  void passed(std::uint32_t unit) EXCLUDES(mutex_);

 private:
  struct Task;
  struct Batch;
  using BatchPtr = std::shared_ptr<Batch>;
  using Step = std::function<Result<>(Task&, std::vector<io::ByteRange>& wanted)>;

  struct Item {
    BatchPtr batch{};             // Null until it is planned.
    segment::RowIds late_rows{};  // To come back to, until that is planned.
    std::uint64_t bytes = 0;      // That wait for it in the cache, or will, and are not read yet.
    bool is_taken = false;        // A worker has begun to read it, or never will.
    bool is_scanned = false;
    bool has_output = false;  // The output fields of all its passing rows were fetched.
  };

  bool is_remote(std::uint32_t unit) const;
  bool is_taken(std::uint32_t unit) EXCLUDES(mutex_);
  void advance() REQUIRES(mutex_);
  void advance_late() REQUIRES(mutex_);
  // Plans a batch, unless the first of `upcoming` has one. Others of its segment join it.
  void plan(std::span<const std::uint32_t> upcoming) REQUIRES(mutex_);
  BatchPtr gather(std::span<const std::uint32_t> upcoming) const REQUIRES(mutex_);
  void start_if_cold() REQUIRES(mutex_);
  // Does nothing if another thread has started the batch.
  void run(Batch& batch, bool by_worker) REQUIRES(mutex_);
  Result<> fetch(Batch& batch) EXCLUDES(mutex_);
  // Repeats `step` for each task until it no longer lacks bytes.
  Result<> in_rounds(Batch& batch, const Step& step) EXCLUDES(mutex_);
  Result<> bring(Batch& batch, std::span<const io::ByteRange> ranges);
  std::uint64_t batch_bytes_max() const;
  void release(std::uint32_t unit) REQUIRES(mutex_);

  RemoteSegments& remote_;
  io::RangeCache& cache_;
  const UnitScan& scan_;
  const std::span<const Unit> units_;
  const std::span<UnitFindings> findings_;
  FetchAccount& account_;
  std::vector<std::uint32_t> order_;    // Units in the object store, as slices first need them.
  std::vector<std::size_t> positions_;  // Of each of these units in `order_`.
  std::vector<std::size_t> needed_by_;  // For each slice, how many of these up to and with it.
  // Of the row groups that were filtered here.
  std::atomic<std::uint64_t> rows_tried_{0};
  std::atomic<std::uint64_t> rows_found_{0};

  base::Mutex mutex_;
  base::CondVar fetched_;
  std::vector<Item> items_ GUARDED_BY(mutex_);          // Of each unit.
  std::vector<std::uint32_t> late_ GUARDED_BY(mutex_);  // To come back to.
  std::size_t late_planned_ GUARDED_BY(mutex_) = 0;
  bool is_cold_ GUARDED_BY(mutex_) = false;
  std::vector<BatchPtr> unstarted_ GUARDED_BY(mutex_);
  // Places in `order_`.
  std::size_t needed_ GUARDED_BY(mutex_) = 0;
  std::size_t planned_ GUARDED_BY(mutex_) = 0;
  std::size_t reach_ GUARDED_BY(mutex_);
  std::uint64_t bytes_ GUARDED_BY(mutex_) = 0;
  // The part of their whole chunks that batches which pick rows have fetched lately.
  double fetched_share_ GUARDED_BY(mutex_) = 0.5;
  Fetches fetches_;  // Last: its jobs use all of the above.
};

}  // namespace lynxdb::scan
