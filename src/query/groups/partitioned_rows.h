// The rows of a batch by the partition of their keys (group_partition.h).
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "query/groups/group_partition.h"

namespace lynxdb::query {

// Borrows the rows. Belongs to one thread.
class PartitionedRows {
 public:
  // Of the rows from `first` on.
  // Each `depth` spreads by bits of its own, else a partition would stay in one piece.
  PartitionedRows(const GroupRows& rows, std::size_t first, unsigned depth = 0);

  std::size_t size(std::size_t partition) const {
    return borders_[partition + 1] - borders_[partition];
  }
  std::span<const std::uint32_t> rows_of(std::size_t partition) const {
    return std::span(order_).subspan(borders_[partition], size(partition));
  }
  GroupRows of(std::size_t partition);

 private:
  void drop_unused_entries(event::ColumnPtr& column);

  const GroupRows& rows_;
  std::vector<std::uint32_t> order_;
  std::array<std::uint32_t, kGroupPartitions + 1> borders_{};  // Within order_.
  std::vector<std::uint32_t> new_codes_;                       // All kNoCode between calls.
};

}  // namespace lynxdb::query
