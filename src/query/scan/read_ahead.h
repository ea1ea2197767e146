// Brings what a scan is about to read from the object store into the cache, with many requests at a
// time. The scan itself reads as always, and waits only for blocks that it needs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "platform/base/mutex.h"
#include "query/execution/scan_request.h"
#include "query/scan/fetch_account.h"
#include "query/scan/fetch_pool.h"
#include "query/scan/segment_opener.h"
#include "query/scan/unit.h"

namespace lynxdb::scan {

// Opens segments ahead of the one thread that plans a scan. Does nothing for local segments.
class FootersAhead {
 public:
  // `segments`: in the order in which they will be opened.
  FootersAhead(SegmentOpener& opener, std::vector<metadata::SegmentPtr> segments,
               FetchAccount& account, std::function<bool()> must_stop);

  // Before a segment is opened; it need not be one of them.
  void advance_to(const metadata::SegmentEntry& segment);

 private:
  SegmentOpener& opener_;
  const std::vector<metadata::SegmentPtr> segments_;
  FetchAccount& account_;
  std::size_t reached_ = 0;
  std::size_t planned_ = 1;  // The first is opened at once anyway.
  std::optional<Fetches> fetches_;
};

// Fetches parts of row groups in the order of the slices. It begins with a few and reaches further
// with each one that was scanned, so a query that ends early fetches little in vain.
//
// A row group's *first* part is what its scan reads in any case. The *rest* is read only where rows
// pass the filters: it is fetched ahead while they do so in the row groups scanned last.
// Thread-safe. All arguments outlive it.
class ReadAhead {
 public:
  ReadAhead(RemoteSegments& remote, const query::ScanRequest& request, std::span<const Unit> units,
            std::span<const TimeSlice> slices, FetchAccount& account,
            std::function<bool()> must_stop);

  void begin_slice(std::size_t slice) EXCLUDES(mutex_);
  void scanned(std::uint32_t unit, bool had_rows) EXCLUDES(mutex_);
  // The rest of a unit that was scanned will be read after all: it has some of the first few rows.
  void come_back(std::uint32_t unit) EXCLUDES(mutex_);
  // That is done; or the unit is not scanned at all.
  void passed(std::uint32_t unit) EXCLUDES(mutex_);

 private:
  struct Item {
    std::uint64_t bytes = 0;  // That were fetched for it, or will be, and are not read yet.
    bool has_rest = false;
    bool is_scanned = false;
  };

  bool is_remote(std::uint32_t unit) const;
  void advance() REQUIRES(mutex_);
  void advance_late() REQUIRES(mutex_);
  void plan(std::uint32_t unit, bool with_rest) REQUIRES(mutex_);
  Result<> fetch(std::uint32_t unit, bool with_rest) EXCLUDES(mutex_);
  void set_bytes(std::uint32_t unit, std::uint64_t bytes) REQUIRES(mutex_);

  io::RangeCache& cache_;
  const query::ScanRequest& request_;
  const std::span<const Unit> units_;
  FetchAccount& account_;
  const std::uint64_t bytes_max_;
  std::vector<std::uint32_t> order_;    // Units in the object store, as slices first need them.
  std::vector<std::size_t> needed_by_;  // For each slice, how many of these up to and with it.

  base::Mutex mutex_;
  std::vector<Item> items_ GUARDED_BY(mutex_);         // Of each unit.
  std::deque<std::uint32_t> late_ GUARDED_BY(mutex_);  // To come back to; not planned yet.
  // Places in `order_`.
  std::size_t needed_ GUARDED_BY(mutex_) = 0;
  std::size_t planned_ GUARDED_BY(mutex_) = 0;
  std::size_t rest_planned_ GUARDED_BY(mutex_) = 0;
  std::size_t reach_ GUARDED_BY(mutex_);
  std::uint64_t bytes_ GUARDED_BY(mutex_) = 0;
  std::uint16_t had_rows_ GUARDED_BY(mutex_) = 0;  // A bit for each of the units scanned last.
  Fetches fetches_;                                // Last: its jobs use all of the above.
};

}  // namespace lynxdb::scan
