#include "data/event/column.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>

#include "platform/base/check.h"

namespace lynxdb::event {

// --- Construction
// ----------------------------------------------------------------------------------

// Columns are immutable to the world; only the makers in this file write their parts.
struct ColumnAccess {
  // Lets make_shared reach the private constructor, for one allocation instead of two.
  struct Constructible : Column {};

  static std::shared_ptr<Column> make(Kind kind, std::size_t rows, NullBitmap nulls = {}) {
    std::shared_ptr<Column> column = std::make_shared<Constructible>();
    column->kind_ = kind;
    column->rows_ = rows;
    column->nulls_ = std::move(nulls);
    return column;
  }
};

ColumnPtr Column::nulls(std::size_t rows) { return ColumnAccess::make(Kind::kNull, rows); }

ColumnPtr Column::bools(std::vector<std::uint8_t> values, NullBitmap nulls) {
  auto column = ColumnAccess::make(Kind::kBool, values.size(), std::move(nulls));
  column->bytes_ = std::move(values);
  return column;
}

ColumnPtr Column::ints(std::vector<std::int64_t> values, NullBitmap nulls) {
  auto column = ColumnAccess::make(Kind::kInt, values.size(), std::move(nulls));
  column->ints_ = std::move(values);
  return column;
}

namespace {

// Columns with the same values have the same digits, and none where none are needed.
void keep_needed(std::vector<std::uint8_t>& fraction_digits, const NullBitmap& nulls) {
  if (nulls.any())
    std::ranges::transform(fraction_digits, nulls.flags(fraction_digits.size()),
                           fraction_digits.begin(),
                           [](std::uint8_t digits, std::uint8_t is_null) -> std::uint8_t {
                             return is_null != 0 ? 0 : digits;
                           });
  if (std::ranges::all_of(fraction_digits, [](std::uint8_t digits) { return digits == 0; }))
    fraction_digits.clear();
}

}  // namespace

ColumnPtr Column::floats(std::vector<double> values, NullBitmap nulls,
                         std::vector<std::uint8_t> fraction_digits) {
  // Without a branch, as nearly all are finite: only an exponent of ones carries into the sign.
  std::uint64_t carries = 0;
  for (const double v : values)
    carries |= (std::bit_cast<std::uint64_t>(v) & 0x7ff0000000000000ULL) + 0x0010000000000000ULL;
  for (std::size_t row = 0; carries >> 63U != 0 && row < values.size(); ++row) {
    if (std::isfinite(values[row])) continue;
    values[row] = 0;
    nulls.set(row);
  }
  if (!fraction_digits.empty()) keep_needed(fraction_digits, nulls);
  auto column = ColumnAccess::make(Kind::kFloat, values.size(), std::move(nulls));
  column->floats_ = std::move(values);
  column->bytes_ = std::move(fraction_digits);
  return column;
}

ColumnPtr Column::timestamps(std::vector<std::int64_t> ns, NullBitmap nulls) {
  auto column = ColumnAccess::make(Kind::kTimestamp, ns.size(), std::move(nulls));
  column->ints_ = std::move(ns);
  return column;
}

ColumnPtr Column::strings(std::vector<std::string_view> values, std::vector<Owner> owners,
                          NullBitmap nulls) {
  auto column = ColumnAccess::make(Kind::kString, values.size(), std::move(nulls));
  column->strings_ = std::move(values);
  column->owners_ = std::move(owners);
  return column;
}

ColumnPtr Column::dictionary(std::vector<std::uint32_t> codes, ColumnPtr dictionary,
                             NullBitmap nulls) {
  LYNXDB_CHECK(dictionary != nullptr && dictionary->kind_ == Kind::kString);
  auto column = ColumnAccess::make(Kind::kDictionary, codes.size(), std::move(nulls));
  column->codes_ = std::move(codes);
  column->child_ = std::move(dictionary);
  return column;
}

ColumnPtr Column::lists(std::vector<std::uint32_t> offsets, ColumnPtr elements) {
  LYNXDB_CHECK(!offsets.empty() && elements != nullptr && offsets.back() <= elements->size());
  LYNXDB_CHECK(elements->kind_ != Kind::kList);
  NullBitmap nulls;
  for (std::size_t row = 0; row + 1 < offsets.size(); ++row) {
    LYNXDB_CHECK(offsets[row] <= offsets[row + 1]);
    if (offsets[row] == offsets[row + 1]) nulls.set(row);
  }
  auto column = ColumnAccess::make(Kind::kList, offsets.size() - 1, std::move(nulls));
  column->codes_ = std::move(offsets);
  column->child_ = std::move(elements);
  return column;
}

namespace {

bool has_mixed_elements(std::span<const Value> lists) {
  Type last = Type::kNull;
  for (const Value& list : lists)
    for (const Value& element : list.as_list()) {
      if (last != Type::kNull && element.type() != last) return true;
      last = element.type();
    }
  return false;
}

// Frees each list once it is copied: a query reserves memory for its values only once.
ColumnPtr lists_of(std::vector<Value> lists) {
  std::vector<std::uint32_t> offsets;
  offsets.reserve(lists.size() + 1);
  offsets.push_back(0);
  for (const Value& list : lists)
    offsets.push_back(offsets.back() + static_cast<std::uint32_t>(list.as_list().size()));
  // A builder would copy all elements again when it meets the second type.
  const bool is_mixed = has_mixed_elements(lists);
  std::vector<Value> mixed;
  if (is_mixed) mixed.reserve(offsets.back());
  ColumnBuilder typed;
  for (Value& each : lists) {
    const Value list = std::move(each);
    if (is_mixed)
      mixed.insert(mixed.end(), list.as_list().begin(), list.as_list().end());
    else
      for (const Value& element : list.as_list()) typed.append(element);
  }
  return Column::lists(std::move(offsets),
                       is_mixed ? Column::mixed(std::move(mixed)) : typed.finish());
}

}  // namespace

ColumnPtr Column::mixed(std::vector<Value> values) {
  Type only = Type::kNull;
  bool uniform = true;
  for (const Value& value : values) {
    if (value.is_null()) continue;
    if (only == Type::kNull) only = value.type();
    uniform = uniform && value.type() == only;
  }
  if (uniform && only == Type::kList) return lists_of(std::move(values));
  if (uniform) {
    ColumnBuilder builder;
    for (Value& value : values) builder.append(Value(std::move(value)));
    return builder.finish();
  }
  auto column = ColumnAccess::make(Kind::kMixed, values.size());
  column->mixed_ = std::move(values);
  return column;
}

ColumnPtr Column::constant(const Value& value, std::size_t rows) {
  switch (value.type()) {
    case Type::kNull:
      return nulls(rows);
    case Type::kBool:
      return bools(std::vector<std::uint8_t>(rows, value.as_bool() ? 1 : 0));
    case Type::kInt:
      return ints(std::vector<std::int64_t>(rows, value.as_int()));
    case Type::kFloat:
      return floats(std::vector<double>(rows, value.as_float()), {},
                    std::vector<std::uint8_t>(value.fraction_digits() == 0 ? 0 : rows,
                                              value.fraction_digits()));
    case Type::kTimestamp:
      return timestamps(std::vector<std::int64_t>(rows, value.as_int()));
    case Type::kString: {
      ColumnBuilder one;
      one.append_string(value.as_string());
      return dictionary(std::vector<std::uint32_t>(rows, 0), one.finish());
    }
    case Type::kList: {
      const std::vector<std::uint32_t> same(rows, 0);
      return take(lists_of({value}), same);
    }
  }
  return nulls(rows);
}

// --- Reading
// ---------------------------------------------------------------------------------------

std::vector<std::uint8_t> Column::null_flags() const {
  if (kind_ != Kind::kNull && kind_ != Kind::kMixed) return nulls_.flags(rows_);
  std::vector<std::uint8_t> flags(rows_, 1);
  std::ranges::transform(mixed_, flags.begin(), &Value::is_null);
  return flags;
}

bool Column::has_nulls() const { return null_count() > 0; }

std::size_t Column::null_count() const {
  if (kind_ == Kind::kNull) return rows_;
  if (kind_ != Kind::kMixed) return nulls_.count();
  return static_cast<std::size_t>(std::count_if(
      mixed_.begin(), mixed_.end(), [](const Value& value) { return value.is_null(); }));
}

ValueView Column::view(std::size_t row) const {
  LYNXDB_DCHECK(row < rows_);
  if (nulls_.test(row)) return {};
  switch (kind_) {
    case Kind::kNull:
      return {};
    case Kind::kBool:
      return ValueView::boolean(bytes_[row] != 0);
    case Kind::kInt:
      return ValueView::integer(ints_[row]);
    case Kind::kFloat:
      return ValueView::floating(floats_[row], bytes_.empty() ? 0 : bytes_[row]);
    case Kind::kTimestamp:
      return ValueView::timestamp(ints_[row]);
    case Kind::kString:
      return ValueView::string(strings_[row]);
    case Kind::kDictionary:
      return ValueView::string(child_->strings_[codes_[row]]);
    case Kind::kList:
      return ValueView::list(*child_, codes_[row], codes_[row + 1] - codes_[row]);
    case Kind::kMixed:
      return {mixed_[row]};
  }
  return {};
}

namespace {

std::size_t value_bytes(const Value& value) {
  std::size_t bytes = sizeof(Value) + value.as_string().capacity();
  for (const Value& element : value.as_list()) bytes += value_bytes(element);
  return bytes;
}

}  // namespace

std::size_t Column::memory_bytes() const {
  std::size_t bytes = sizeof(Column) + bytes_.capacity() + ints_.capacity() * 8 +
                      floats_.capacity() * 8 + strings_.capacity() * sizeof(std::string_view) +
                      codes_.capacity() * 4 + nulls_.words().size() * 8;
  nulls_.for_each_present(strings_.size(), [&](std::size_t row) { bytes += strings_[row].size(); });
  for (const Value& value : mixed_) bytes += value_bytes(value);
  if (child_ != nullptr) bytes += child_->memory_bytes();
  return bytes;
}

}  // namespace lynxdb::event
