// Rows of many batches in the one order in which queries return events: newest first, equal times
// by later offset, then by partition.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "platform/base/result.h"
#include "storage/store/read_view.h"

namespace lynxdb::storage {

struct RowRef {
  std::int64_t time_ns = 0;
  std::uint32_t batch = 0;  // Place in a list of batches.
  std::uint32_t row = 0;
};

// Sorts by the order above; `batches` are by partition, then offset (ReadView::tail).
void sort_newest_first(std::span<const TailBatchPtr> batches, std::vector<RowRef>& rows);

// What is gathered at once: enough for good vectors, little memory.
inline constexpr std::size_t kGatherRowsMax = 8192;
inline constexpr std::size_t kGatherCellsMax = std::size_t{2} << 20U;

// The first of the rows named, in that order, as one batch: kGatherRowsMax, or fewer where their
// batches have so many different fields that the rows times these would pass kGatherCellsMax; at
// least one. No row may be named twice. Fields that none of them has are left out. Strings are
// shared with the batches.
event::EventBatch gather(std::span<const event::EventBatch* const> batches,
                         std::span<const RowRef> rows);

}  // namespace lynxdb::storage
