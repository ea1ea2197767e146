// `stats min(a), max(b)` of all events: the bounds of row groups tell which few need be read.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "query/execution/scan_request.h"
#include "query/scan/unit.h"

namespace lynxdb::scan {

// Removes the row groups in which each of `extremes` is no better than a value that another one is
// known to have. All events of the units must count. Returns how many were removed.
std::size_t drop_units_without(std::span<const query::ScanExtreme> extremes,
                               std::vector<Unit>& units);

}  // namespace lynxdb::scan
