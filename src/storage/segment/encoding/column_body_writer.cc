#include <array>
#include <numeric>
#include <utility>

#include "storage/segment/encoding/codes.h"
#include "storage/segment/encoding/column_body.h"
#include "storage/segment/encoding/floats.h"
#include "storage/segment/encoding/integers.h"
#include "storage/segment/encoding/null_rows.h"
#include "storage/segment/encoding/row_strings.h"
#include "storage/segment/encoding/texts.h"

namespace lynxdb::segment {
namespace {

using event::Column;
using event::Kind;

std::vector<std::uint32_t> present_rows(const Column& column) {
  std::vector<std::uint32_t> rows(column.size());
  if (!column.has_nulls()) {
    std::iota(rows.begin(), rows.end(), 0U);
    return rows;
  }
  std::size_t count = 0;
  column.null_bitmap().for_each_present(column.size(), [&](std::size_t row) {
    rows[count] = static_cast<std::uint32_t>(row);
    count += column.kind() == Kind::kMixed && column.is_null(row) ? 0 : 1;
  });
  rows.resize(count);
  return rows;
}

template <typename T>
std::vector<T> values_of(std::span<const T> values, std::span<const std::uint32_t> rows) {
  if (rows.size() == values.size()) return {values.begin(), values.end()};
  std::vector<T> result(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) result[i] = values[rows[i]];
  return result;
}

std::vector<std::uint8_t> fraction_digits(const Column& column,
                                          std::span<const std::uint32_t> rows) {
  if (column.fraction_digits().empty()) return {};
  return values_of(column.fraction_digits(), rows);
}

BodyType body_type(const Column& column) {
  if (column.null_count() >= column.size()) return BodyType::kNothing;
  using enum BodyType;
  // By Kind. Plain strings and dictionaries are stored alike.
  constexpr std::array kByKind{kNothing, kBools,   kInts,  kFloats, kTimestamps,
                               kStrings, kStrings, kLists, kMixed};
  static_assert(kByKind.size() == std::to_underlying(Kind::kMixed) + 1);
  return kByKind[std::to_underlying(column.kind())];
}

void put_bools(const Column& column, std::span<const std::uint32_t> rows, std::string& out) {
  const std::span<const std::uint8_t> values = column.bool_values();
  std::vector<std::uint32_t> codes(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) codes[i] = values[rows[i]] != 0 ? 1 : 0;
  put_codes(codes, out);
}

void put_strings(const Column& column, std::span<const std::uint32_t> rows,
                 const BodyOptions& options, std::string& out) {
  const RowStrings strings(column);
  std::span<const std::string_view> values = column.string_values();
  std::vector<std::string_view> present;
  if (values.size() != rows.size()) {
    present.resize(rows.size());
    for (std::size_t i = 0; i < rows.size(); ++i) present[i] = strings.at(rows[i]);
    values = present;
  }
  const std::optional<DistinctTexts> distinct =
      column.kind() == Kind::kDictionary ? distinct_texts(column) : distinct_texts(values);
  if (distinct && options.distinct != nullptr) *options.distinct = distinct->entries.size();
  if (distinct && !distinct->entries.empty() && options.text_bounds != nullptr)
    *options.text_bounds = TextBounds{distinct->entries.front(), distinct->entries.back()};
  TextOptions text_options;
  text_options.compression = options.compression;
  text_options.siblings.columns = options.siblings;
  text_options.siblings.names = options.sibling_names;
  if (rows.size() != column.size()) text_options.siblings.rows = rows;
  text_options.used_siblings = options.used_siblings;
  text_options.memory = options.memory;
  text_options.version = options.version;
  put_texts(values, distinct, text_options, out);
}

BodyOptions inner(const BodyOptions& options) {
  return {.compression = options.compression, .siblings = {}, .version = options.version};
}

void put_lists(const Column& column, std::span<const std::uint32_t> rows,
               const BodyOptions& options, std::string& out) {
  const auto offsets = column.offsets();
  std::vector<std::int64_t> sizes;
  sizes.reserve(rows.size());
  for (const std::uint32_t row : rows) sizes.push_back(offsets[row + 1] - offsets[row]);
  put_integers(sizes, out);
  const std::uint32_t begin = offsets.front();
  put_column(*event::slice(column.elements(), begin, offsets.back() - begin), inner(options), out);
}

void put_mixed(const Column& column, std::span<const std::uint32_t> rows,
               const BodyOptions& options, std::string& out) {
  std::array<std::vector<event::Value>, 7> of_type;
  std::vector<std::uint32_t> types;
  types.reserve(rows.size());
  for (const std::uint32_t row : rows) {
    const event::Value& value = column.mixed_values()[row];
    types.push_back(static_cast<std::uint32_t>(value.type()));
    of_type[types.back()].push_back(value);
  }
  put_codes(types, out);
  for (std::vector<event::Value>& values : of_type) {
    if (values.empty()) continue;
    // Values of one type make a plain column.
    put_column(*Column::mixed(std::move(values)), inner(options), out);
  }
}

}  // namespace

void put_column(const Column& column, const BodyOptions& options, std::string& out) {
  const BodyType type = body_type(column);
  out.push_back(static_cast<char>(type));
  if (type == BodyType::kNothing) return;
  put_null_rows(column, options.compression, out);
  const std::vector<std::uint32_t> rows = present_rows(column);
  switch (type) {
    case BodyType::kNothing:
      return;
    case BodyType::kBools:
      return put_bools(column, rows, out);
    case BodyType::kInts:
      return put_integers(values_of(column.int_values(), rows), out, {options.version});
    case BodyType::kTimestamps:
      return put_integers(values_of(column.int_values(), rows), out,
                          {options.version, NumberUse::kSearched});
    case BodyType::kFloats:
      return put_floats(values_of(column.float_values(), rows), fraction_digits(column, rows),
                        options.compression, out);
    case BodyType::kStrings:
      return put_strings(column, rows, options, out);
    case BodyType::kLists:
      return put_lists(column, rows, options, out);
    case BodyType::kMixed:
      return put_mixed(column, rows, options, out);
  }
}

}  // namespace lynxdb::segment
