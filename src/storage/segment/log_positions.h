// Where each row of a segment stood in the log of its partition: by this a live tail knows, after a
// flush, which rows it has sent. Two columns that no query sees (docs/formats/segment.md).
#pragma once

#include <string_view>

#include "data/event/event_batch.h"

namespace lynxdb::segment {

// Ints; null or absent in rows that were flushed below feature level 4.
inline constexpr std::string_view kLogPartition = "\x01log_partition";
inline constexpr std::string_view kLogOffset = "\x01log_offset";

// Offsets of many partitions in one column would take some 30 bits each. What is stored is how far
// each is below that of its partition's row before, which is mostly 1. Where a row group has only
// some rows of each request, the counters of `_id` have the same gaps, and may be subtracted first.
// SegmentWriter packs, and SegmentReader unpacks.

// Gives whether it used the ids.
bool pack_log_offsets(event::EventBatch& row_group, bool may_use_ids);
// `row_group` has all rows of the two columns, and `_id` if that was used.
event::ColumnPtr unpacked_log_offsets(const event::EventBatch& row_group, bool uses_ids);

}  // namespace lynxdb::segment
