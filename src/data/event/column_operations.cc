// Columns made of other columns: take, slice, concat and their kin.
#include <algorithm>
#include <cstring>

#include "data/event/column.h"
#include "platform/base/check.h"

namespace lynxdb::event {
namespace {

template <typename T>
std::vector<T> take_values(std::span<const T> values, std::span<const std::uint32_t> rows) {
  std::vector<T> result(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i)
    if (rows[i] != kNoRow) result[i] = values[rows[i]];
  return result;
}

NullBitmap take_nulls(const Column& column, std::span<const std::uint32_t> rows) {
  const NullBitmap& nulls = column.null_bitmap();
  if (!nulls.any() && std::ranges::count(rows, kNoRow) == 0) return {};
  std::vector<std::uint8_t> flags(rows.size());
  std::ranges::transform(rows, flags.begin(), [words = nulls.words()](std::uint32_t row) {
    const std::uint64_t word = row / 64 < words.size() ? words[row / 64] : 0;
    return static_cast<std::uint8_t>(word >> (row % 64) | (row == kNoRow ? 1U : 0U));
  });
  return NullBitmap::of_flags(flags);
}

ColumnPtr take_lists(const Column& column, std::span<const std::uint32_t> rows) {
  std::vector<std::uint32_t> offsets;
  std::vector<std::uint32_t> element_rows;
  offsets.reserve(rows.size() + 1);
  offsets.push_back(0);
  for (const std::uint32_t row : rows) {
    if (row != kNoRow)
      for (std::uint32_t e = column.offsets()[row]; e < column.offsets()[row + 1]; ++e)
        element_rows.push_back(e);
    offsets.push_back(static_cast<std::uint32_t>(element_rows.size()));
  }
  return Column::lists(std::move(offsets), take(column.elements(), element_rows));
}

}  // namespace

bool holds_lists(const ColumnPtr& column) {
  if (column->kind() != Kind::kMixed) return column->kind() == Kind::kList;
  return std::ranges::count(column->mixed_values(), Type::kList, &Value::type) > 0;
}

Kind common_kind(std::span<const ColumnPtr> columns) {
  Kind common = Kind::kNull;
  for (const ColumnPtr& column : columns) {
    Kind kind = column->kind();
    if (kind == Kind::kDictionary) kind = Kind::kString;
    if (kind == Kind::kNull) continue;
    if (common == Kind::kNull) common = kind;
    if (common != kind) return Kind::kMixed;
  }
  return common;
}

namespace {

// Of a column with a null bitmap: `part` is applied to each array that has a value for each row.
ColumnPtr typed_part(const Column& from, NullBitmap nulls, const auto& part) {
  switch (from.kind()) {
    case Kind::kBool:
      return Column::bools(part(from.bool_values()), std::move(nulls));
    case Kind::kInt:
      return Column::ints(part(from.int_values()), std::move(nulls));
    case Kind::kFloat: {
      const auto digits = from.fraction_digits();
      return Column::floats(part(from.float_values()), std::move(nulls),
                            digits.empty() ? std::vector<std::uint8_t>() : part(digits));
    }
    case Kind::kTimestamp:
      return Column::timestamps(part(from.int_values()), std::move(nulls));
    case Kind::kString:
      return Column::strings(part(from.string_values()), from.owners(), std::move(nulls));
    default:
      return Column::dictionary(part(from.codes()), from.dictionary(), std::move(nulls));
  }
}

}  // namespace

ColumnPtr take(const ColumnPtr& column, std::span<const std::uint32_t> rows) {
  const auto part = [rows](auto values) { return take_values(values, rows); };
  if (column->kind() == Kind::kNull) return Column::nulls(rows.size());
  if (column->kind() == Kind::kList) return take_lists(*column, rows);
  if (column->kind() == Kind::kMixed) return Column::mixed(part(column->mixed_values()));
  return typed_part(*column, take_nulls(*column, rows), part);
}

ColumnPtr slice(const ColumnPtr& column, std::size_t begin, std::size_t size) {
  LYNXDB_CHECK(begin <= column->size() && size <= column->size() - begin);
  if (begin == 0 && size == column->size()) return column;
  const auto part = [&](auto values) {
    const auto some = values.subspan(begin, size);
    return std::vector(some.begin(), some.end());
  };
  const Kind kind = column->kind();
  if (kind != Kind::kNull && kind != Kind::kList && kind != Kind::kMixed)
    return typed_part(*column, column->null_bitmap().slice(begin, size), part);
  std::vector<std::uint32_t> rows(size);
  for (std::size_t i = 0; i < size; ++i) rows[i] = static_cast<std::uint32_t>(begin + i);
  return take(column, rows);
}

namespace {

// The nulls of columns that are not mixed, which have `total` rows together.
NullBitmap concat_nulls(std::span<const ColumnPtr> columns, std::size_t total) {
  std::vector<std::uint64_t> words;
  std::size_t begin = 0;
  for (const ColumnPtr& column : columns) {
    const bool is_all_null = column->kind() == Kind::kNull;
    const std::size_t rows = is_all_null || column->null_bitmap().any() ? column->size() : 0;
    for (std::size_t row = 0; row < rows; row += 64) {
      std::uint64_t bits = is_all_null ? ~std::uint64_t{0} : column->null_bitmap().word_from(row);
      if (rows - row < 64) bits &= (std::uint64_t{1} << (rows - row)) - 1;
      if (bits == 0) continue;
      if (words.empty()) words.resize((total + 63) / 64);
      const std::size_t to = begin + row;
      words[to / 64] |= bits << (to % 64);
      if (const std::uint64_t rest = bits >> 1U >> (63 - to % 64)) words[to / 64 + 1] |= rest;
    }
    begin += column->size();
  }
  return words.empty() ? NullBitmap() : NullBitmap(std::move(words));
}

template <typename T>
void append_values(std::vector<T>& out, std::span<const T> values, std::size_t rows) {
  if (values.empty())
    out.resize(out.size() + rows);  // A column of nulls among typed ones.
  else
    out.insert(out.end(), values.begin(), values.end());
}

bool same_dictionary(std::span<const ColumnPtr> columns) {
  return std::all_of(columns.begin(), columns.end(), [&](const ColumnPtr& column) {
    if (column->kind() != Kind::kDictionary) return false;
    const ColumnPtr& first = columns.front()->dictionary();
    const ColumnPtr& own = column->dictionary();
    // Each request has its own of its labels.
    return own == first ||
           (own->size() == 1 && std::ranges::equal(own->string_values(), first->string_values()));
  });
}

ColumnPtr concat_lists(std::span<const ColumnPtr> columns) {
  std::vector<std::uint32_t> offsets{0};
  std::vector<ColumnPtr> elements;
  for (const ColumnPtr& column : columns) {
    const std::uint32_t base = offsets.back();
    if (column->kind() == Kind::kNull) {
      offsets.insert(offsets.end(), column->size(), base);
      continue;
    }
    for (std::size_t row = 0; row < column->size(); ++row)
      offsets.push_back(base + column->offsets()[row + 1]);
    elements.push_back(slice(column->elements(), 0, column->offsets()[column->size()]));
  }
  return Column::lists(std::move(offsets), concat(elements));
}

template <typename T>
std::vector<T> concat_values(std::span<const ColumnPtr> columns, std::size_t total,
                             std::span<const T> (Column::*values_of)() const) {
  std::vector<T> values;
  values.reserve(total);
  for (const ColumnPtr& column : columns)
    append_values(values, (*column.*values_of)(), column->size());
  return values;
}

ColumnPtr concat_strings(std::span<const ColumnPtr> columns, std::size_t total, NullBitmap nulls) {
  if (same_dictionary(columns))
    return Column::dictionary(concat_values(columns, total, &Column::codes),
                              columns.front()->dictionary(), std::move(nulls));
  std::vector<std::string_view> strings;
  std::vector<Column::Owner> owners;
  strings.reserve(total);
  for (const ColumnPtr& column : columns) {
    const ColumnPtr part = flatten(column);
    append_values(strings, part->string_values(), part->size());
    for (const Column::Owner& owner : part->owners())
      if (owners.empty() || owners.back() != owner) owners.push_back(owner);
  }
  return Column::strings(std::move(strings), std::move(owners), std::move(nulls));
}

}  // namespace

ColumnPtr concat(std::span<const ColumnPtr> columns) {
  if (columns.empty()) return Column::nulls(0);
  if (columns.size() == 1) return columns.front();
  const Kind kind = common_kind(columns);
  if (kind == Kind::kList) return concat_lists(columns);
  if (kind == Kind::kMixed) {
    std::vector<Value> values;
    for (const ColumnPtr& column : columns)
      for (std::size_t row = 0; row < column->size(); ++row) values.push_back(column->value(row));
    return Column::mixed(std::move(values));
  }
  std::size_t total = 0;
  for (const ColumnPtr& column : columns) total += column->size();
  NullBitmap nulls = concat_nulls(columns, total);
  const auto all = [&](auto values_of) { return concat_values(columns, total, values_of); };
  if (kind == Kind::kString) return concat_strings(columns, total, std::move(nulls));
  if (kind == Kind::kBool) return Column::bools(all(&Column::bool_values), std::move(nulls));
  if (kind == Kind::kInt) return Column::ints(all(&Column::int_values), std::move(nulls));
  if (kind == Kind::kTimestamp)
    return Column::timestamps(all(&Column::int_values), std::move(nulls));
  if (kind != Kind::kFloat) return Column::nulls(total);
  std::vector<std::uint8_t> digits;
  if (std::ranges::any_of(columns, [](const ColumnPtr& one) { return has_fraction_digits(*one); }))
    digits = all(&Column::fraction_digits);
  return Column::floats(all(&Column::float_values), std::move(nulls), std::move(digits));
}

ColumnPtr flatten(const ColumnPtr& column) {
  if (column->kind() != Kind::kDictionary) return column;
  std::vector<std::string_view> strings(column->size());
  const std::span<const std::string_view> dictionary = column->dictionary()->string_values();
  column->null_bitmap().for_each_present(
      column->size(),
      [&, codes = column->codes()](std::size_t row) { strings[row] = dictionary[codes[row]]; });
  return Column::strings(std::move(strings), column->dictionary()->owners(), column->null_bitmap());
}

namespace {

bool has_digits(const Value& value) {
  return value.fraction_digits() != 0 || std::ranges::any_of(value.as_list(), has_digits);
}

}  // namespace

bool has_fraction_digits(const Column& column) {
  switch (column.kind()) {
    case Kind::kFloat:
      return !column.fraction_digits().empty();
    case Kind::kList:
      return has_fraction_digits(*column.elements());
    case Kind::kMixed:
      return std::ranges::any_of(column.mixed_values(), has_digits);
    default:
      return false;
  }
}

ColumnPtr compact(const ColumnPtr& column) {
  switch (column->kind()) {
    case Kind::kString: {
      if (column->owners().empty()) return column;
      std::vector<std::string_view> strings(column->size());
      std::size_t bytes = 0;
      for (std::size_t row = 0; row < column->size(); ++row)
        if (!column->is_null(row)) bytes += column->string_values()[row].size();
      // One block of the exact size: kept columns waste nothing.
      const std::shared_ptr<char[]> block = std::make_shared_for_overwrite<char[]>(bytes);
      char* place = block.get();
      for (std::size_t row = 0; row < column->size(); ++row) {
        const std::string_view text = column->string_values()[row];
        if (column->is_null(row) || text.empty()) continue;
        std::copy(text.begin(), text.end(), place);
        strings[row] = {place, text.size()};
        place += text.size();
      }
      return Column::strings(std::move(strings), {block}, column->null_bitmap());
    }
    case Kind::kDictionary: {
      // A dictionary larger than the rows that use it is not worth keeping.
      if (column->dictionary()->size() > column->size()) return compact(flatten(column));
      return Column::dictionary({column->codes().begin(), column->codes().end()},
                                compact(column->dictionary()), column->null_bitmap());
    }
    case Kind::kList:
      return Column::lists({column->offsets().begin(), column->offsets().end()},
                           compact(column->elements()));
    default:
      return column;
  }
}

}  // namespace lynxdb::event
