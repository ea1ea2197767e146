// Brings what a scan is about to read from the object store into the cache. The row groups of a
// segment are fetched in batches, so that the cache can join their ranges into few requests.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "platform/base/mutex.h"
#include "query/scan/fetch_account.h"
#include "query/scan/remote_segments.h"
#include "query/scan/unit_scan.h"

namespace lynxdb::scan {

// Follows the order of the slices. It begins with a few row groups and reaches further with each
// one that was scanned, so a query that ends early fetches little in vain.
//
// A row group's *first* part is what its scan reads in any case. The *rest* is read only where rows
// pass the filters: it is fetched ahead while they do so in the row groups scanned last.
// Thread-safe. All arguments outlive it.
class ReadAhead {
 public:
  enum class Access : std::uint8_t {
    kWithIndexes,
    kWithoutIndexes,  // They would cost more than they save, and were not fetched.
    kRuledOut,        // By its indexes.
  };

  ReadAhead(RemoteSegments& remote, const UnitScan& scan, std::span<const Unit> units,
            std::span<const TimeSlice> slices, FetchAccount& account,
            std::function<bool()> must_stop, bool is_first_wave);
  ~ReadAhead();

  void begin_slice(std::size_t slice) EXCLUDES(mutex_);
  // Before a unit is read: fetches its batch, or waits for it. Errors: the segment's.
  Result<Access> await(std::uint32_t unit) EXCLUDES(mutex_);
  void scanned(std::uint32_t unit, bool had_rows) EXCLUDES(mutex_);
  // All fields of these units will be read after all: they have some of the first few rows.
  void come_back(std::vector<std::uint32_t> units) EXCLUDES(mutex_);
  // That is done; or the unit is not scanned at all.
  void passed(std::uint32_t unit) EXCLUDES(mutex_);

 private:
  struct Batch;
  using BatchPtr = std::shared_ptr<Batch>;
  enum class Part : std::uint8_t { kFirst, kRest, kAll };

  struct Item {
    BatchPtr first{};  // Null until it is planned.
    BatchPtr rest{};
    std::uint64_t bytes = 0;  // That wait for it in the cache, or will, and are not read yet.
    Access access = Access::kWithIndexes;
    bool is_scanned = false;
  };

  bool is_remote(std::uint32_t unit) const;
  bool wants_rest() const REQUIRES(mutex_);
  bool lacks(std::uint32_t unit, Part part) const REQUIRES(mutex_);
  void advance() REQUIRES(mutex_);
  void advance_late() REQUIRES(mutex_);
  // Plans a batch, if the first of `upcoming` lacks the part. Others of its segment join it.
  void plan(std::span<const std::uint32_t> upcoming, Part part) REQUIRES(mutex_);
  BatchPtr gather(std::span<const std::uint32_t> upcoming, Part part) const REQUIRES(mutex_);
  void choose_access(Batch& batch) REQUIRES(mutex_);
  // Does nothing if another thread has started the batch.
  void run(Batch& batch) REQUIRES(mutex_);
  Result<> fetch(Batch& batch) EXCLUDES(mutex_);
  Result<> finish(Batch& batch) REQUIRES(mutex_);
  void release(std::uint32_t unit) REQUIRES(mutex_);

  RemoteSegments& remote_;
  io::RangeCache& cache_;
  const UnitScan& scan_;
  const std::span<const Unit> units_;
  FetchAccount& account_;
  std::vector<std::uint32_t> order_;    // Units in the object store, as slices first need them.
  std::vector<std::size_t> positions_;  // Of each of these units in `order_`.
  std::vector<std::size_t> needed_by_;  // For each slice, how many of these up to and with it.

  base::Mutex mutex_;
  base::CondVar fetched_;
  std::vector<Item> items_ GUARDED_BY(mutex_);          // Of each unit.
  std::vector<std::uint32_t> late_ GUARDED_BY(mutex_);  // To come back to.
  std::size_t late_planned_ GUARDED_BY(mutex_) = 0;
  // Places in `order_`.
  std::size_t needed_ GUARDED_BY(mutex_) = 0;
  std::size_t planned_ GUARDED_BY(mutex_) = 0;
  std::size_t rest_planned_ GUARDED_BY(mutex_) = 0;
  std::size_t reach_ GUARDED_BY(mutex_);
  std::uint64_t bytes_ GUARDED_BY(mutex_) = 0;
  std::uint16_t had_rows_ GUARDED_BY(mutex_) = 0;  // A bit for each of the units scanned last.
  std::size_t scanned_ GUARDED_BY(mutex_) = 0;
  std::size_t scanned_in_vain_ GUARDED_BY(mutex_) = 0;
  Fetches fetches_;  // Last: its jobs use all of the above.
};

}  // namespace lynxdb::scan
