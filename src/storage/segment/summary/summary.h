// A segment's summary: its events and bytes by label set and minute
// (docs/decisions/053-segment-summary.md).
#pragma once

#include <cstdint>
#include <memory>

#include "platform/base/result.h"
#include "storage/segment/section_writer.h"

namespace lynxdb::segment {

class SegmentHead;

// Smaller segments get no summary: scanning them costs about as much as reading one.
std::uint64_t summary_rows_min();

struct SummaryParts {
  bool tables = true;
  bool copies = true;  // See copy_finder.h. Nodes below feature level 11 ignore such a summary.
};

// Holds a CopyFinder, and about ten times the size of the summary, which is at most 8 MB before its
// rollups.
std::unique_ptr<SectionWriter> make_summary_writer(SummaryParts parts = {});

// Reads all of it, and compares its counts with the row groups'. Errors: kCorruption, and those of
// the source.
Result<> check_summary(const SegmentHead& head);

}  // namespace lynxdb::segment
