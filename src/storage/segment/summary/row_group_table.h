// Counts the events of one row group by their labels.
#pragma once

#include <cstdint>
#include <span>

#include "data/event/event_batch.h"
#include "storage/segment/summary/label_kinds.h"
#include "storage/segment/summary/table.h"

namespace lynxdb::segment::summary {

// What the row groups of a segment have shown so far.
struct LabelHistory {
  NameSet dropped;  // Some of their values are not recorded, so they cannot be labels.
  NameSet stream_labels;
};

// Every field of `batch` becomes a label or is added to `history.dropped`. `so_far` is the table of
// the earlier row groups. `batch` has rows, and a `_time` without nulls. The rows in `copies` get
// event::kCopyMark.
Table table_of_row_group(const event::EventBatch& batch, std::uint32_t row_group,
                         std::span<const std::uint32_t> copies, const Table& so_far,
                         LabelHistory& history);

}  // namespace lynxdb::segment::summary
