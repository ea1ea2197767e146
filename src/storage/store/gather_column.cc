#include "storage/store/gather_column.h"

#include <algorithm>
#include <bit>
#include <utility>
#include <vector>

namespace lynxdb::storage {
namespace {

using SourceColumns = std::span<const SourceColumn>;

// Dictionaries count as strings. kMixed if the columns differ.
event::Kind kind_of_all(SourceColumns columns) {
  const auto kind_of = [](const SourceColumn& from) {
    const event::Kind kind = (*from.column)->kind();
    return kind == event::Kind::kDictionary ? event::Kind::kString : kind;
  };
  const event::Kind first = kind_of(columns.front());
  const bool are_same = std::ranges::all_of(
      columns, [&](const SourceColumn& from) { return kind_of(from) == first; });
  return are_same ? first : event::Kind::kMixed;
}

// The column that holds the values: itself, or its dictionary.
const event::Column& value_holder(const SourceColumn& from) {
  const event::Column& column = **from.column;
  return column.kind() == event::Kind::kDictionary ? *column.dictionary() : column;
}

// Labels such as the index are mostly the same in every request.
bool is_one_label(SourceColumns columns) {
  const auto first = value_holder(columns.front()).string_values();
  return first.size() == 1 && std::ranges::all_of(columns, [&](const SourceColumn& from) {
           return (*from.column)->kind() == event::Kind::kDictionary &&
                  std::ranges::equal(value_holder(from).string_values(), first);
         });
}

std::vector<event::Column::Owner> text_owners(SourceColumns columns) {
  std::vector<event::Column::Owner> owners;
  for (const SourceColumn& from : columns)
    for (const event::Column::Owner& owner : value_holder(from).owners())
      if (owners.empty() || owners.back() != owner) owners.push_back(owner);
  return owners;
}

template <typename T>
struct SourceValues {
  const T* values = nullptr;
  const std::uint32_t* codes = nullptr;  // Of a dictionary.

  T operator[](std::size_t row) const {
    if (values == nullptr) return {};
    return values[codes == nullptr ? row : codes[row]];
  }
};

}  // namespace

ColumnGatherer::ColumnGatherer(std::span<const SourceRow> rows, std::size_t sources)
    : rows_(rows), selections_(sources) {
  std::vector<std::pair<std::uint32_t, std::uint32_t>> ranges(sources, {event::kNoRow, 0});
  for (const auto [source, row] : rows)
    ranges[source] = {std::min(ranges[source].first, row), std::max(ranges[source].second, row)};
  std::size_t words = 0;
  for (std::size_t source = 0; source < sources; ++source) {
    const auto [first, last] = ranges[source];
    if (first > last) continue;
    selections_[source] = {first / 64, (last / 64) - (first / 64) + 1, words};
    words += selections_[source].words;
  }
  bits_.resize(words);
  result_rows_.resize(64 * words);
  for (std::uint32_t i = 0; i < rows.size(); ++i) {
    const Selection& selection = selections_[rows[i].source];
    const std::size_t bit = rows[i].row - (64 * selection.first_word) + (64 * selection.offset);
    bits_[bit / 64] |= std::uint64_t{1} << (bit % 64);
    result_rows_[bit] = i;
  }
}

template <typename Visit>
void ColumnGatherer::for_each_word(const SourceColumn& from, const Visit& visit) const {
  const event::Column& column = **from.column;
  if (column.kind() == event::Kind::kNull) return;
  const Selection selection = selections_[from.source];
  const std::span<const std::uint64_t> null_words = column.null_bitmap().words();
  const std::span<const event::Value> mixed = column.mixed_values();
  for (std::size_t i = 0; i < selection.words; ++i) {
    const std::size_t word = selection.first_word + i;
    std::uint64_t bits = bits_[selection.offset + i];
    if (word < null_words.size()) bits &= ~null_words[word];
    if (bits == 0) continue;
    // A mixed column has no null bitmap.
    for (std::uint64_t rest = mixed.empty() ? 0 : bits; rest != 0; rest &= rest - 1) {
      const auto bit = static_cast<std::size_t>(std::countr_zero(rest));
      if (mixed[(64 * word) + bit].is_null()) bits &= ~(std::uint64_t{1} << bit);
    }
    visit(64 * word, selection.offset + i, bits);
  }
}

template <typename Visit>
void ColumnGatherer::for_each_value(const SourceColumn& from, const Visit& visit) const {
  for_each_word(from, [&](std::size_t first_row, std::size_t index, std::uint64_t bits) {
    for (; bits != 0; bits &= bits - 1) {
      const auto bit = static_cast<std::size_t>(std::countr_zero(bits));
      visit(first_row + bit, result_rows_[(64 * index) + bit]);
    }
  });
}

template <typename T>
std::vector<T> ColumnGatherer::values(SourceColumns columns, bool is_full,
                                      std::span<const T> (event::Column::*values_of)()
                                          const) const {
  const auto values_in = [values_of](const SourceColumn& from) {
    const std::span<const T> all = (value_holder(from).*values_of)();
    const std::span<const std::uint32_t> codes = (*from.column)->codes();
    return SourceValues<T>{all.empty() ? nullptr : all.data(),
                           codes.empty() ? nullptr : codes.data()};
  };
  std::vector<T> result(rows_.size());
  if (is_full) {
    std::vector<SourceValues<T>> sources(selections_.size());
    for (const SourceColumn& from : columns) sources[from.source] = values_in(from);
    for (std::size_t i = 0; i < rows_.size(); ++i)
      result[i] = sources[rows_[i].source][rows_[i].row];
    return result;
  }
  for (const SourceColumn& from : columns) {
    const SourceValues<T> source = values_in(from);
    for_each_value(from, [&](std::size_t row, std::uint32_t to) { result[to] = source[row]; });
  }
  return result;
}

event::NullBitmap ColumnGatherer::nulls(SourceColumns columns) const {
  std::vector<std::uint64_t> words((rows_.size() + 63) / 64, ~std::uint64_t{0});
  words.back() >>= (64 * words.size()) - rows_.size();
  for (const SourceColumn& from : columns) {
    for_each_value(from, [&](std::size_t /*row*/, std::uint32_t to) {
      words[to / 64] &= ~(std::uint64_t{1} << (to % 64));
    });
  }
  return event::NullBitmap(std::move(words));
}

// Of lists and of several types: each source's values, joined, and then put in order.
event::ColumnPtr ColumnGatherer::gather_any(SourceColumns columns) const {
  std::vector<event::ColumnPtr> parts;
  std::vector<std::uint32_t> order(rows_.size(), event::kNoRow);
  std::uint32_t joined_rows = 0;
  for (const SourceColumn& from : columns) {
    std::vector<std::uint32_t> taken;
    for_each_value(from, [&](std::size_t row, std::uint32_t to) {
      taken.push_back(static_cast<std::uint32_t>(row));
      order[to] = joined_rows++;
    });
    parts.push_back(event::take(*from.column, taken));
  }
  return event::take(event::concat(parts), order);
}

// `is_full`: every row has a value.
event::ColumnPtr ColumnGatherer::gather_typed(SourceColumns columns, bool is_full) const {
  using event::Column;
  using event::Kind;
  const Kind kind = kind_of_all(columns);
  if (kind == Kind::kList || kind == Kind::kMixed) return gather_any(columns);
  event::NullBitmap null_rows = is_full ? event::NullBitmap() : nulls(columns);
  if (kind == Kind::kBool)
    return Column::bools(values(columns, is_full, &Column::bool_values), std::move(null_rows));
  if (kind == Kind::kInt)
    return Column::ints(values(columns, is_full, &Column::int_values), std::move(null_rows));
  if (kind == Kind::kTimestamp)
    return Column::timestamps(values(columns, is_full, &Column::int_values), std::move(null_rows));
  if (kind == Kind::kFloat) {
    const bool has_digits = std::ranges::any_of(columns, [](const SourceColumn& from) {
      return !(*from.column)->fraction_digits().empty();
    });
    return Column::floats(values(columns, is_full, &Column::float_values), std::move(null_rows),
                          has_digits ? values(columns, is_full, &Column::fraction_digits)
                                     : std::vector<std::uint8_t>());
  }
  if (is_one_label(columns))
    return Column::dictionary(std::vector<std::uint32_t>(rows_.size()),
                              (*columns.front().column)->dictionary(), std::move(null_rows));
  return Column::strings(values(columns, is_full, &Column::string_values), text_owners(columns),
                         std::move(null_rows));
}

event::ColumnPtr ColumnGatherer::gather(SourceColumns columns) const {
  // A source that gives no value has no say in the kind.
  std::vector<SourceColumn> giving;
  std::size_t count = 0;
  for (const SourceColumn& from : columns) {
    const std::size_t before = count;
    for_each_word(from, [&](std::size_t /*first_row*/, std::size_t /*index*/, std::uint64_t bits) {
      count += static_cast<std::size_t>(std::popcount(bits));
    });
    if (count > before) giving.push_back(from);
  }
  return count == 0 ? nullptr : gather_typed(giving, count == rows_.size());
}

}  // namespace lynxdb::storage
