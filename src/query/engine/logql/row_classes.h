// Finds the rows of a batch that agree in some fields, so that work on those is done once for each.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "data/event/column.h"

namespace lynxdb::query {

// A number below `rows` for each row. Rows with the same number have the same values, but not
// necessarily the other way round. Empty if most rows differ, or a column is of a rare kind.
std::vector<std::uint32_t> row_classes(std::span<const event::Column* const> columns,
                                       std::size_t rows);

}  // namespace lynxdb::query
