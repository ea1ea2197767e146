// Building blocks of column-at-a-time evaluation, shared by the nodes of expression.h.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "data/event/column.h"
#include "query/execution/query_scopes.h"
#include "query/expression/nodes/expression.h"

namespace lynxdb::query {

// A constant in place of a column's values.
template <typename T>
struct EveryRow {
  T value;
  T operator[](std::size_t) const { return value; }
};

// Three-valued logic as bytes, ordered so that AND is min, OR is max and NOT is 2 - x.
inline constexpr std::uint8_t kFalse = 0;
inline constexpr std::uint8_t kUnknown = 1;
inline constexpr std::uint8_t kTrue = 2;

inline std::uint8_t ternary(std::optional<bool> value) {
  return value ? (*value ? kTrue : kFalse) : kUnknown;
}

inline std::uint8_t negated_if(bool negated, std::uint8_t value) {
  return negated ? static_cast<std::uint8_t>(kTrue - value) : value;
}

// Each row used as a condition.
std::vector<std::uint8_t> to_ternary(const event::Column& column);
// A kBool column; kUnknown becomes null.
event::ColumnPtr from_ternary(std::vector<std::uint8_t> values);

// Null where either is.
event::NullBitmap merge_nulls(const event::NullBitmap& a, const event::NullBitmap& b);

// `value` in every row that `column` does not have null.
event::ColumnPtr constant_where_present(const event::Column& column, bool value);

// Row i is row codes[i] of `per_entry`, a column with one row per entry of the dictionary column
// `codes`; null where `codes` is. Strings stay a dictionary (of distinct entries).
event::ColumnPtr gather_entries(const event::ColumnPtr& per_entry, const event::Column& codes);

// The texts of a column of ints that lie close together, such as status codes, as a dictionary.
// Null for other columns.
event::ColumnPtr texts_of_close_ints(const event::Column& column);

// A function of one dictionary column that gives null for null: computed once per distinct string.
template <typename Function>
event::ColumnPtr map_dictionary(const event::ColumnPtr& column, Function function) {
  // After a selective filter the dictionary may be larger than the rows that use it.
  if (column->dictionary()->size() <= column->size()) {
    const SearchTrial trial;
    const event::ColumnPtr per_entry = function(column->dictionary());
    if (!SearchTrial::has_failed()) return gather_entries(per_entry, *column);
  }
  return function(event::flatten(column));
}

// Row i is row i of sources[choice[i]], or null where the choice is kNoSource. Every source has the
// length of `choice`.
inline constexpr std::uint8_t kNoSource = 0xff;
event::ColumnPtr choose(std::span<const event::ColumnPtr> sources,
                        std::span<const std::uint8_t> choice);
// Gives the rows that have no source yet, and the flag `wanted`, to `source`; how many they are.
std::size_t choose_where(std::span<const std::uint8_t> flags, std::uint8_t wanted,
                         std::uint8_t source, std::span<std::uint8_t> choice);
// Row i is that of the first source in which it is not null. There are 1 to 255 sources.
event::ColumnPtr first_present(std::span<const event::ColumnPtr> sources);

}  // namespace lynxdb::query
