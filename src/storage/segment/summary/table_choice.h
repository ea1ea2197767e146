// Decides how much detail a summary keeps.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "storage/segment/summary/label_kinds.h"
#include "storage/segment/summary/table.h"

namespace lynxdb::segment::summary {

// Reduces `table` to `bytes_max` and to the format's limits. It gives up optional labels first,
// then short periods, then the labels with the most values. Nullopt if nothing fits.
std::optional<Table> fit_table(Table table, const NameSet& stream_labels, std::size_t bytes_max);

// `table`, followed by much smaller ones that answer the usual questions about long ranges.
std::vector<Table> with_rollups(Table table, const NameSet& stream_labels);

}  // namespace lynxdb::segment::summary
