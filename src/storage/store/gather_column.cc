#include "storage/store/gather_column.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace lynxdb::storage {
namespace {

using Sources = std::span<const event::ColumnPtr>;
using SourceRows = std::span<const SourceRow>;

// Dictionaries count as strings; nullopt when they differ.
std::optional<event::Kind> kind_of_all(Sources sources) {
  using event::Kind;
  Kind common = Kind::kNull;
  for (const event::ColumnPtr& source : sources) {
    if (source == nullptr || source->kind() == Kind::kNull) continue;
    const Kind kind = source->kind() == Kind::kDictionary ? Kind::kString : source->kind();
    if (common != Kind::kNull && common != kind) return std::nullopt;
    common = kind;
  }
  return common;
}

event::NullBitmap gather_nulls(Sources sources, SourceRows rows) {
  const auto is_full = [](const event::ColumnPtr& source) {
    return source != nullptr && source->kind() != event::Kind::kNull &&
           !source->null_bitmap().any();
  };
  if (std::ranges::all_of(sources, is_full)) return {};
  struct Bits {
    std::span<const std::uint64_t> words;
    std::uint64_t beyond = 0;  // What stands for the words behind them.
  };
  std::vector<Bits> bits;
  for (const event::ColumnPtr& source : sources) {
    const bool is_empty = source == nullptr || source->kind() == event::Kind::kNull;
    bits.push_back(is_empty ? Bits{{}, ~std::uint64_t{0}} : Bits{source->null_bitmap().words()});
  }
  // 64 at a time, without a branch: which rows are null cannot be foreseen.
  std::vector<std::uint64_t> words((rows.size() + 63) / 64);
  std::uint64_t any = 0;
  for (std::size_t begin = 0; begin < rows.size(); begin += 64) {
    std::uint64_t word = 0;
    for (std::size_t i = begin; i < std::min(begin + 64, rows.size()); ++i) {
      const auto [source, row] = rows[i];
      const Bits& from = bits[source];
      const std::uint64_t of_row =
          row / 64 < from.words.size() ? from.words[row / 64] : from.beyond;
      word |= (of_row >> (row % 64) & 1U) << (i - begin);
    }
    any |= words[begin / 64] = word;
  }
  return any == 0 ? event::NullBitmap() : event::NullBitmap(std::move(words));
}

// Rows of sources that have no such values get T{}.
template <typename T>
std::vector<T> gather_values(Sources sources, SourceRows rows,
                             std::span<const T> (event::Column::*values_of)() const) {
  std::vector<const T*> from(sources.size());
  for (std::size_t i = 0; i < sources.size(); ++i) {
    const std::span<const T> all =
        sources[i] == nullptr ? std::span<const T>() : (*sources[i].*values_of)();
    if (!all.empty()) from[i] = all.data();
  }
  std::vector<T> values(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i)
    if (const T* const all = from[rows[i].source]) values[i] = all[rows[i].row];
  return values;
}

event::ColumnPtr gather_strings(Sources sources, SourceRows rows) {
  std::vector<std::string_view> values =
      gather_values(sources, rows, &event::Column::string_values);
  std::vector<event::Column::Owner> owners;
  bool has_codes = false;
  for (const event::ColumnPtr& source : sources) {
    if (source == nullptr) continue;
    const bool is_coded = source->kind() == event::Kind::kDictionary;
    has_codes = has_codes || is_coded;
    for (const event::Column::Owner& owner : (is_coded ? source->dictionary() : source)->owners())
      if (owners.empty() || owners.back() != owner) owners.push_back(owner);
  }
  for (std::size_t i = 0; has_codes && i < rows.size(); ++i) {
    const auto [source, row] = rows[i];
    const event::Column* const column = sources[source].get();
    if (column != nullptr && column->kind() == event::Kind::kDictionary && !column->is_null(row))
      values[i] = column->dictionary()->string_values()[column->codes()[row]];
  }
  return event::Column::strings(std::move(values), std::move(owners), gather_nulls(sources, rows));
}

event::ColumnPtr gather_floats(Sources sources, SourceRows rows) {
  const bool has_digits = std::ranges::any_of(sources, [](const event::ColumnPtr& source) {
    return source != nullptr && !source->fraction_digits().empty();
  });
  return event::Column::floats(
      gather_values(sources, rows, &event::Column::float_values), gather_nulls(sources, rows),
      has_digits ? gather_values(sources, rows, &event::Column::fraction_digits)
                 : std::vector<std::uint8_t>());
}

// Of any kinds: the rows of each source, these one after the other, then in the order asked for.
event::ColumnPtr gather_by_parts(Sources sources, SourceRows rows) {
  std::vector<std::vector<std::uint32_t>> taken(sources.size());
  std::vector<std::uint32_t> places;
  for (const auto [source, row] : rows) {
    places.push_back(static_cast<std::uint32_t>(taken[source].size()));
    taken[source].push_back(row);
  }
  std::vector<event::ColumnPtr> parts;
  std::vector<std::uint32_t> begins{0};
  for (std::size_t i = 0; i < sources.size(); ++i) {
    const std::size_t size = taken[i].size();
    const event::ColumnPtr part =
        sources[i] == nullptr ? nullptr : event::take(sources[i], taken[i]);
    // A part without values has no say in the kind.
    parts.push_back(part != nullptr && part->null_count() < size ? part
                                                                 : event::Column::nulls(size));
    begins.push_back(begins.back() + static_cast<std::uint32_t>(size));
  }
  for (std::size_t i = 0; i < rows.size(); ++i) places[i] += begins[rows[i].source];
  return event::take(event::concat(parts), places);
}

}  // namespace

event::ColumnPtr gather_column(Sources sources, SourceRows rows) {
  using event::Column;
  using event::Kind;
  switch (kind_of_all(sources).value_or(Kind::kMixed)) {
    case Kind::kBool:
      return Column::bools(gather_values(sources, rows, &Column::bool_values),
                           gather_nulls(sources, rows));
    case Kind::kInt:
      return Column::ints(gather_values(sources, rows, &Column::int_values),
                          gather_nulls(sources, rows));
    case Kind::kTimestamp:
      return Column::timestamps(gather_values(sources, rows, &Column::int_values),
                                gather_nulls(sources, rows));
    case Kind::kFloat:
      return gather_floats(sources, rows);
    case Kind::kString:
      return gather_strings(sources, rows);
    default:
      return gather_by_parts(sources, rows);
  }
}

}  // namespace lynxdb::storage
