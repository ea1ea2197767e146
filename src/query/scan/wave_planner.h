// Divides a scan into waves, and loads the chunk descriptions of one wave at a time.
//
// A wave is closed at 1/32 of the query's memory limit, or 16 MB at most. In an ordered scan it is
// a time range, and may grow to twice that size so as to end between row groups. It always includes
// every row group that overlaps the range.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "query/scan/deleted_rows.h"
#include "query/scan/segment_candidates.h"

namespace lynxdb::scan {

// For one thread at a time, except known_fields(). The arguments outlive it, and it outlives its
// units.
class WavePlanner {
 public:
  WavePlanner(const UnitScan& scan, SegmentOpener& opener, FetchAccount& account,
              std::function<bool()> must_stop);

  // The units of the next wave: by segment and row group, and then the unflushed ones.
  // Errors: the opener's, those of PendingDeletes, kCancelled, kTimeout.
  Result<std::vector<Unit>> next();
  bool is_done() const { return waiting_.empty() && segments_.remaining().empty(); }
  // False during the small first waves of a scan that may end after a few rows.
  bool is_long() const { return !starts_small_ || waves_ > 2; }
  // The rows of later waves, at most.
  std::uint64_t rows_left() const;
  std::vector<std::string> known_fields() const { return segments_.known_fields(); }

 private:
  struct Candidate {
    std::shared_ptr<const CandidateSegment> segment;
    CandidateSegment::RowGroup group;
  };
  struct Size;

  static bool is_older(const Candidate& a, const Candidate& b);
  // Moves row groups to chosen_, and returns the time at which the wave ends.
  Result<std::int64_t> choose();
  Result<> take_segment(Size& size);
  Result<std::vector<Unit>> load(const TimeRange& wave);
  Result<ReaderPtr> open_reader(std::span<const Candidate> of_segment) const;
  void add_tail(const TimeRange& wave, std::vector<Unit>& units) const;

  const UnitScan& scan_;
  SegmentOpener& opener_;
  FetchAccount& account_;
  const std::function<bool()> must_stop_;
  const bool by_time_;
  bool starts_small_ = false;
  PendingDeletes deletes_;
  std::size_t waves_ = 0;
  std::int64_t high_ns_ = kAllTime.high_ns;  // Of the next wave.
  std::vector<Candidate> waiting_;           // A heap, with the newest on top.
  std::vector<Candidate> chosen_;            // Between waves: those that reach into the next one.
  SegmentCandidates segments_;
};

}  // namespace lynxdb::scan
