#include "query/engine/logql/row_classes.h"

#include <unordered_map>

namespace lynxdb::query {
namespace {

// Sets 1, 2, ... for the distinct values, and gives how many numbers there are with the 0 of null.
template <typename T>
std::size_t number_values(const event::Column& column, std::span<const T> values,
                          std::vector<std::uint32_t>& codes) {
  std::unordered_map<T, std::uint32_t> known;
  const T* last = nullptr;
  std::uint32_t code = 0;
  column.null_bitmap().for_each_present(codes.size(), [&](std::size_t row) {
    if (last == nullptr || *last != values[row]) {
      last = &values[row];
      code = known.try_emplace(*last, static_cast<std::uint32_t>(known.size() + 1)).first->second;
    }
    codes[row] = code;
  });
  return known.size() + 1;
}

struct ColumnCodes {
  std::span<const std::uint32_t> of_rows{};
  std::size_t count = 0;  // 0: the column cannot be numbered.
};

ColumnCodes number_column(const event::Column& column, std::vector<std::uint32_t>& codes) {
  const bool is_dictionary = column.kind() == event::Kind::kDictionary;
  if (is_dictionary && !column.has_nulls()) return {column.codes(), column.dictionary()->size()};
  codes.assign(column.size(), 0);
  if (column.kind() == event::Kind::kString)
    return {codes, number_values(column, column.string_values(), codes)};
  if (column.kind() == event::Kind::kInt)
    return {codes, number_values(column, column.int_values(), codes)};
  if (column.kind() == event::Kind::kBool)
    return {codes, number_values(column, column.bool_values(), codes)};
  if (!is_dictionary) return {};
  const std::uint32_t* const entries = column.codes().data();
  column.null_bitmap().for_each_present(codes.size(),
                                        [&](std::size_t row) { codes[row] = entries[row] + 1; });
  return {codes, column.dictionary()->size() + 1};
}

// Renumbers the pairs of a class and a code, and gives how many there are. `table` starts as zeros.
template <typename Table>
std::uint32_t split_classes(std::span<std::uint32_t> classes, std::span<const std::uint32_t> codes,
                            std::size_t code_count, Table table) {
  std::uint32_t count = 0;
  for (std::size_t row = 0; row < classes.size(); ++row) {
    std::uint32_t& number = table[classes[row] * code_count + codes[row]];
    if (number == 0) number = ++count;
    classes[row] = number - 1;
  }
  return count;
}

}  // namespace

std::vector<std::uint32_t> row_classes(std::span<const event::Column* const> columns,
                                       std::size_t rows) {
  std::vector<std::uint32_t> classes(rows);
  std::vector<std::uint32_t> scratch;
  std::size_t count = 1;
  for (const event::Column* column : columns) {
    if (column->null_count() == rows) continue;
    const auto [codes, code_count] = number_column(*column, scratch);
    if (code_count == 0) return {};
    if (code_count == 1) continue;
    const std::size_t pairs = count * code_count;
    if (8 * pairs <= rows) {  // Few enough to leave numbers unused.
      for (std::size_t row = 0; row < rows; ++row)
        classes[row] += codes[row] * static_cast<std::uint32_t>(count);
      count = pairs;
      continue;
    }
    count = pairs <= 16 * rows
                ? split_classes(classes, codes, code_count, std::vector<std::uint32_t>(pairs))
                : split_classes(classes, codes, code_count,
                                std::unordered_map<std::size_t, std::uint32_t>());
    if (2 * count > rows) return {};
  }
  return classes;
}

}  // namespace lynxdb::query
