// Builds columns from chosen rows of many source batches. Real logs have many fields that few rows
// share, so the work for such a field follows its values, not the rows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "data/event/column.h"

namespace lynxdb::storage {

struct SourceRow {
  std::uint32_t source = 0;
  std::uint32_t row = 0;
};

struct SourceColumn {
  std::uint32_t source = 0;
  const event::ColumnPtr* column = nullptr;
};

// For one thread.
class ColumnGatherer {
 public:
  // `rows` are distinct, in the order of the result, and must outlive the gatherer.
  ColumnGatherer(std::span<const SourceRow> rows, std::size_t sources);

  // `columns`: one field in the sources that have it. Null if none of the rows has a value. Strings
  // are shared with the sources.
  event::ColumnPtr gather(std::span<const SourceColumn> columns) const;

 private:
  // The rows wanted from one source: a bitmap that is aligned with its null bitmaps.
  struct Selection {
    std::size_t first_word = 0;  // In the source's rows.
    std::size_t words = 0;
    std::size_t offset = 0;  // In bits_.
  };

  // Calls visit(first row, index in bits_, bits) for the wanted rows that have a value.
  template <typename Visit>
  void for_each_word(const SourceColumn& from, const Visit& visit) const;
  // Calls visit(source row, result row) for the same rows.
  template <typename Visit>
  void for_each_value(const SourceColumn& from, const Visit& visit) const;

  template <typename T>
  std::vector<T> values(std::span<const SourceColumn> columns, bool is_full,
                        std::span<const T> (event::Column::*values_of)() const) const;
  event::NullBitmap nulls(std::span<const SourceColumn> columns) const;
  event::ColumnPtr gather_typed(std::span<const SourceColumn> columns, bool is_full) const;
  event::ColumnPtr gather_any(std::span<const SourceColumn> columns) const;

  std::span<const SourceRow> rows_;
  std::vector<Selection> selections_;  // By source.
  std::vector<std::uint64_t> bits_;
  std::vector<std::uint32_t> result_rows_;  // One for each bit of bits_.
};

}  // namespace lynxdb::storage
