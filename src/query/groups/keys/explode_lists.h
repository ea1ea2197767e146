// An event whose keys hold lists belongs to one group for each combination of their elements.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "data/event/column.h"

namespace lynxdb::query {

struct ExplodeOptions {
  bool keeps_repeats = false;  // Equal elements of a list each give a row.
  // An event beyond the limits in view_keys.h gives one row, in which every key but the first is
  // kOverflowKey.
  bool overflows = false;
  // Other columns that the caller will repeat for each combination. Some may be null.
  std::span<const event::ColumnPtr> carried{};
};

struct ExplodedKeys {
  std::vector<event::ColumnPtr> columns;  // The keys as given, unless `exploded`.
  std::vector<std::uint32_t> rows;        // If `exploded`, the event of each row.
  // When the last key holds a list: per row, whether an earlier one has the same event and the same
  // other keys.
  std::vector<bool> repeats;
  bool exploded = false;
};

// Counts the combinations before it builds any. Returns no rows if the query has no memory for them
// and for the carried columns (expression_memory.h).
ExplodedKeys explode_lists(std::vector<event::ColumnPtr> keys, const ExplodeOptions& options = {});

// The end of the events from `begin` on whose combinations take about `bytes`; at least one event.
std::size_t explodable_end(std::span<const event::ColumnPtr> keys,
                           std::span<const event::ColumnPtr> carried, std::size_t begin,
                           std::size_t bytes);

// False if no key holds a list.
bool may_explode(std::span<const event::ColumnPtr> keys);

}  // namespace lynxdb::query
