// Chooses from a sample what to group a stripe by, and whether grouping pays at all.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "storage/store/grouping/row_keys.h"
#include "storage/store/grouping/stream_map.h"

namespace lynxdb::storage {

// Whether to fall back on the shape of messages if no field separates them.
enum class ShapeAsKey : std::uint8_t { kNo, kYes };

// The stream of each row, or nothing if the rows are best left together. Streams have about
// `rows_min` rows or more. The same rows always give the same result.
StreamNumbers choose_streams(RowKeys& keys, std::span<const RowRef> rows, std::size_t rows_min,
                             ShapeAsKey shape);

}  // namespace lynxdb::storage
