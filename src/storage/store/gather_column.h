// Rows of many columns as one, in any order, each value moved once.
#pragma once

#include <cstdint>
#include <span>

#include "data/event/column.h"

namespace lynxdb::storage {

struct SourceRow {
  std::uint32_t source = 0;
  std::uint32_t row = 0;
};

// A source may be null: its rows are null then. Strings are shared with the sources.
event::ColumnPtr gather_column(std::span<const event::ColumnPtr> sources,
                               std::span<const SourceRow> rows);

}  // namespace lynxdb::storage
