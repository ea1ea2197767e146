// The order in which the events of segments arrived, which size limits evict by. Ids grow with each
// flush, so a flushed segment's id is its place in that order. A segment that replaces others gets
// a new id, and carries their place in its object key, which every version treats as opaque.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "consensus/metadata/segments.h"

namespace lynxdb::metadata {

// Ends the object key of a segment, with `arrival` if it replaces others.
std::string segment_key_suffix(std::optional<SegmentId> arrival);
std::optional<SegmentId> arrival_in_key(const SegmentEntry& segment);

// For a segment that 0.9.0 or earlier merged, this is only an upper bound.
SegmentId arrival_of(const SegmentEntry& segment);
// That of the median event, so that a few late events do not make old ones count as new.
// `inputs` is not empty.
SegmentId arrival_of_merge(std::span<const SegmentPtr> inputs);

// Whether `segment` has only an upper bound, and other evidence puts it before `other`: their log
// offsets or, if those were summarized, their time ranges.
bool arrived_before(const SegmentEntry& segment, const SegmentEntry& other);

}  // namespace lynxdb::metadata
