// Asks segments at which times they may have copies of pushed entries, without reading any event.
#pragma once

#include <vector>

#include "query/engine/run/query_options.h"
#include "query/scan/segment_opener.h"

namespace lynxdb::scan {

// Reads their heads, and the stream times of those that overlap. Holds those times while a later
// segment can overlap them, 1.5 MB for each at most. Errors: those of a scan.
Result<query::PossibleCopies> find_possible_copies(std::vector<metadata::SegmentPtr> segments,
                                                   SegmentOpener& opener,
                                                   const query::Cancellation& cancellation);

}  // namespace lynxdb::scan
