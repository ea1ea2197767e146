// The first step of a scan: which row groups of each segment it may need, judging by their times
// and the key index. Only heads are opened, many at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "platform/base/mutex.h"
#include "query/scan/deleted_rows.h"
#include "query/scan/heads_ahead.h"
#include "query/scan/key_pruning.h"
#include "query/scan/unit_scan.h"

namespace lynxdb::scan {

// The query's range in an index, without what has expired.
TimeRange visible_range(const UnitScan& scan, std::string_view index);

struct CandidateSegment {
  struct RowGroup {
    std::size_t number = 0;
    TimeRange time{};  // Within the visible range.
    std::optional<std::uint32_t> stripe{};
    std::size_t description_bytes = 0;  // An estimate of what loading it adds to the head.
    std::uint64_t delete_bits = 0;      // See PendingDeletes::candidates().
  };

  const metadata::SegmentEntry* entry = nullptr;  // The read view keeps it.
  std::size_t rank = 0;                           // By id, with the staged segments last.
  std::int64_t newest_ns = 0;                     // Within the visible range.
  ReaderPtr staged{};                             // Null if the segment is committed.
  HeadPtr head{};                                 // Null if no row group is left.
  std::vector<RowGroup> row_groups{};
};

// For one thread at a time, except known_fields(). It counts what it skips. The arguments outlive
// it.
class SegmentCandidates {
 public:
  // Segments come by rank, or with `by_time` newest first. Prepare `deletes` for all of them before
  // calling next().
  SegmentCandidates(const UnitScan& scan, SegmentOpener& opener, const PendingDeletes& deletes,
                    FetchAccount& account, std::function<bool()> must_stop, bool by_time);

  // The segments that next() has yet to return, without heads and row groups.
  std::span<const CandidateSegment> remaining() const { return std::span(all_).subspan(taken_); }
  // Works on at most `ahead` further segments meanwhile. Errors: the opener's.
  Result<CandidateSegment> next(std::size_t ahead) EXCLUDES(mutex_);

  bool uses_keys() const { return pruner_.can_prune(); }
  // All columns of the first segments, and those of later ones that the filters name.
  std::vector<std::string> known_fields() const EXCLUDES(mutex_);

 private:
  struct Examined {
    CandidateSegment segment;
    std::size_t row_groups = 0;
    std::size_t skipped_by_keys = 0;
    bool records_attached = false;
    std::vector<std::string> names{};
  };

  void list(const metadata::SegmentEntry& entry, ReaderPtr staged);
  Result<Examined> examine(std::size_t position, const HeadPtr& head) const;
  void count(const Examined& examined) const;

  const UnitScan& scan_;
  SegmentOpener& opener_;
  const PendingDeletes& deletes_;
  const KeyPruner pruner_;
  std::vector<std::string> filtered_fields_;
  std::vector<CandidateSegment> all_;
  std::size_t taken_ = 0;
  mutable base::Mutex mutex_;
  std::vector<std::string> names_ GUARDED_BY(mutex_);
  std::optional<HeadsAhead<Examined>> heads_;  // Last: its jobs use the above.
};

}  // namespace lynxdb::scan
