// The rows of segments that a delete selects. Reads hide them and the eraser removes them with the
// same code, so the two cannot disagree.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "consensus/metadata/deletes.h"
#include "query/engine/transforms/row_mask.h"
#include "query/execution/execution.h"
#include "query/execution/scan_request.h"
#include "query/scan/key_pruning.h"
#include "query/scan/unit.h"

namespace lynxdb::scan {

// Immutable and thread-safe.
class DeleteMatcher {
 public:
  // Errors: kInvalidArgument.
  static Result<DeleteMatcher> compile(const metadata::DeleteFilter& filter);

  // Clears the rows of the unit's row group that the delete does not select.
  // Errors: the segment's, kCancelled, kTimeout, kOutOfBudget.
  Result<> keep_matches(const Unit& unit, query::Execution& execution, query::RowMask& mask) const;
  // All selected rows of a row group, ascending. Errors: likewise.
  Result<segment::RowIds> matches(const std::shared_ptr<const segment::SegmentReader>& reader,
                                  std::size_t row_group, query::Execution& execution) const;
  // The row groups that times and the key index do not rule out, ascending. Errors: the segment's.
  Result<std::vector<std::size_t>> candidates(const segment::SegmentHead& head) const;
  // What matches() is likely to read.
  std::vector<segment::ByteRange> ranges(
      const std::shared_ptr<const segment::SegmentReader>& reader, std::size_t row_group) const;
  // For events outside the log, whatever their offsets were. Errors: kOutOfBudget.
  Result<event::EventBatch> without_matches(event::EventBatch events) const;

 private:
  DeleteMatcher() = default;

  std::string index_;
  TimeRange time_;
  KeyPruner pruner_;
  query::ScanRequest request_;
  query::ScanRequest below_ends_;  // The same, for segments that also hold later events.
};

// The pending deletes that one scan has met.
class PendingDeletes {
 public:
  // `filters` outlive it.
  explicit PendingDeletes(const std::vector<metadata::DeleteFilter>& filters) : filters_(filters) {}

  // Compiles those that may select rows of the segment. Not thread-safe: call it while planning.
  Result<> prepare(const metadata::SegmentEntry& segment);
  // For each row group of a prepared segment, a bit for each delete that times and the key index do
  // not rule out. Beyond 64, deletes share bits. Thread-safe. Errors: the segment's.
  Result<std::vector<std::uint64_t>> candidates(const metadata::SegmentEntry& entry,
                                                const segment::SegmentHead& head) const;
  // Clears the deleted rows. Thread-safe. Errors: as for DeleteMatcher.
  Result<> hide(const Unit& unit, query::Execution& execution, query::RowMask& mask) const;

 private:
  const std::vector<metadata::DeleteFilter>& filters_;
  std::vector<std::size_t> compiled_;  // Positions in filters_.
  std::vector<DeleteMatcher> matchers_;
};

}  // namespace lynxdb::scan
