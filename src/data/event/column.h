// A column: the values of one field for a run of events, typed, immutable once built.
//
// Most columns hold one type. A field that changes its type within a batch is a kMixed column; code
// that does not care reads rows through `view(row)`, which works for every kind.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "data/event/value.h"

namespace lynxdb::event {

// One bit per row, set = null. Rows beyond the last word are not null; an empty bitmap has no
// nulls.
class NullBitmap {
 public:
  NullBitmap() = default;
  // At least one bit must be set.
  explicit NullBitmap(std::vector<std::uint64_t> words) : words_(std::move(words)) {}

  bool any() const { return !words_.empty(); }
  bool test(std::size_t row) const {
    const std::size_t word = row >> 6U;
    return word < words_.size() && ((words_[word] >> (row & 63U)) & 1U) != 0;
  }
  // Grows as needed.
  void set(std::size_t row) {
    if (row >> 6U >= words_.size()) grow_for(row);
    words_[row >> 6U] |= std::uint64_t{1} << (row & 63U);
  }
  void set_range(std::size_t begin, std::size_t end);
  std::size_t count() const;
  std::span<const std::uint64_t> words() const { return words_; }

  // Of `rows` rows as formats have them: row r is bit r % 8 of byte r / 8.
  void append_bytes(std::size_t rows, std::string& out) const;
  static NullBitmap of_bytes(std::string_view bytes);

  // A byte for each of `rows` rows, 1 where it is null: loops over these need no branch.
  std::vector<std::uint8_t> flags(std::size_t rows) const;
  // Null where the lowest bit of a byte is set.
  static NullBitmap of_flags(std::span<const std::uint8_t> flags);
  NullBitmap slice(std::size_t first, std::size_t count) const;

  // Calls f(i) for each i below `count` for which row first + i is not null, ascending. Sparse
  // columns are common, and a branch on each of their rows would often go wrong.
  template <typename F>
  __attribute__((always_inline)) void for_each_present(std::size_t first, std::size_t count,
                                                       F&& f) const {
    if (!any()) {
      for (std::size_t i = 0; i < count; ++i) f(i);
      return;
    }
    for (std::size_t begin = 0; begin < count; begin += 64) {
      std::uint64_t present = ~word_from(first + begin);
      if (count - begin < 64) present &= (std::uint64_t{1} << (count - begin)) - 1;
      for (; present != 0; present &= present - 1)
        f(begin + static_cast<std::size_t>(std::countr_zero(present)));
    }
  }
  template <typename F>
  void for_each_present(std::size_t rows, F&& f) const {
    for_each_present(0, rows, f);
  }
  // The bits of 64 rows from `row` on.
  std::uint64_t word_from(std::size_t row) const {
    const auto word = [&](std::size_t i) { return i < words_.size() ? words_[i] : 0; };
    return word(row / 64) >> (row % 64) | word(row / 64 + 1) << 1U << (63 - row % 64);
  }

 private:
  void grow_for(std::size_t row);

  std::vector<std::uint64_t> words_;
};

enum class Kind : std::uint8_t {
  kNull,  // Every row null.
  kBool,
  kInt,
  kFloat,
  kTimestamp,
  kString,
  kDictionary,  // Strings as codes into a short kString column.
  kList,
  kMixed,  // Rows of different types, one Value each.
};

class Column;
using ColumnPtr = std::shared_ptr<const Column>;

// Immutable and thread-safe after construction. Strings are borrowed from `owners` (an input chunk,
// an arena) that the column keeps alive.
class Column {
 public:
  using Owner = std::shared_ptr<const void>;

  // --- Construction. Sizes of `nulls` and data must agree (rows beyond the bitmap are not null).
  static ColumnPtr nulls(std::size_t rows);
  static ColumnPtr bools(std::vector<std::uint8_t> values, NullBitmap nulls = {});
  static ColumnPtr ints(std::vector<std::int64_t> values, NullBitmap nulls = {});
  // NaN and infinity become null. `fraction_digits`: Value::fraction_digits of each row, or empty
  // where all are 0.
  static ColumnPtr floats(std::vector<double> values, NullBitmap nulls = {},
                          std::vector<std::uint8_t> fraction_digits = {});
  static ColumnPtr timestamps(std::vector<std::int64_t> ns, NullBitmap nulls = {});
  static ColumnPtr strings(std::vector<std::string_view> values, std::vector<Owner> owners,
                           NullBitmap nulls = {});
  // `dictionary` is a kString column without nulls; every code of a non-null row is below its size.
  static ColumnPtr dictionary(std::vector<std::uint32_t> codes, ColumnPtr dictionary,
                              NullBitmap nulls = {});
  // Row i holds elements [offsets[i], offsets[i + 1]); an empty one is null. `elements` is no list.
  static ColumnPtr lists(std::vector<std::uint32_t> offsets, ColumnPtr elements);
  // Becomes a plain column when all non-null values have one type.
  static ColumnPtr mixed(std::vector<Value> values);
  static ColumnPtr constant(const Value& value, std::size_t rows);

  Kind kind() const { return kind_; }
  bool holds_strings() const { return kind() == Kind::kString || kind() == Kind::kDictionary; }
  std::size_t size() const { return rows_; }
  bool is_null(std::size_t row) const {
    return kind_ == Kind::kNull || nulls_.test(row) ||
           (kind_ == Kind::kMixed && mixed_[row].is_null());
  }
  std::vector<std::uint8_t> null_flags() const;  // As NullBitmap::flags, of any kind.
  bool has_nulls() const;
  std::size_t null_count() const;
  const NullBitmap& null_bitmap() const { return nulls_; }  // Of kMixed and kNull: not used.

  // --- Typed data; only for the kind named. Null rows hold unspecified (but readable) values.
  std::span<const std::uint8_t> bool_values() const { return bytes_; }
  std::span<const std::int64_t> int_values() const { return ints_; }  // kInt and kTimestamp (ns).
  std::span<const double> float_values() const { return floats_; }
  // Of kFloat: empty where all rows have 0, which is nearly always. Null rows have 0.
  std::span<const std::uint8_t> fraction_digits() const { return bytes_; }
  std::span<const std::string_view> string_values() const { return strings_; }
  std::span<const std::uint32_t> codes() const { return codes_; }
  const ColumnPtr& dictionary() const { return child_; }
  std::span<const std::uint32_t> offsets() const { return codes_; }
  const ColumnPtr& elements() const { return child_; }
  std::span<const Value> mixed_values() const { return mixed_; }
  const std::vector<Owner>& owners() const { return owners_; }

  // Any kind. Borrowed from this column.
  ValueView view(std::size_t row) const;
  Value value(std::size_t row) const { return view(row).to_value(); }

  // Bytes held, strings' text included (text shared with other columns is counted in each).
  std::size_t memory_bytes() const;

 private:
  Column() = default;
  friend struct ColumnAccess;

  Kind kind_ = Kind::kNull;
  std::size_t rows_ = 0;
  NullBitmap nulls_;
  std::vector<std::uint8_t> bytes_;  // Bools, or the fraction digits of floats.
  std::vector<std::int64_t> ints_;
  std::vector<double> floats_;
  std::vector<std::string_view> strings_;
  std::vector<std::uint32_t> codes_;  // Dictionary codes, or list offsets.
  std::vector<Value> mixed_;
  ColumnPtr child_;
  std::vector<Owner> owners_;
};

// --- Whole-column operations ---------------------------------------------------------------------

inline constexpr std::uint32_t kNoRow = 0xffffffffU;

// Row i of the result is row rows[i] of `column`; kNoRow gives null. Strings are shared, not
// copied.
ColumnPtr take(const ColumnPtr& column, std::span<const std::uint32_t> rows);
ColumnPtr slice(const ColumnPtr& column, std::size_t begin, std::size_t size);
// One after the other. Mixes types into kMixed when they differ.
ColumnPtr concat(std::span<const ColumnPtr> columns);
// The kind that all columns share (nulls aside, dictionaries as strings), or kMixed.
Kind common_kind(std::span<const ColumnPtr> columns);
bool holds_lists(const ColumnPtr& column);
// A kDictionary column as kString; others as they are.
ColumnPtr flatten(const ColumnPtr& column);
// Whether a float, also within a list, has fraction digits to keep.
bool has_fraction_digits(const Column& column);
// The same values with all strings in memory of their own (drops owners): for operators that keep
// rows for long and must not pin whole input chunks.
ColumnPtr compact(const ColumnPtr& column);

// Collects strings whose bytes must be copied. Not thread-safe; shared with columns as an owner.
class Arena {
 public:
  std::string_view copy(std::string_view text);
  // Room for `bytes`, to be filled by the caller.
  char* allocate(std::size_t bytes);
  std::size_t memory_bytes() const { return allocated_; }

 private:
  std::vector<std::unique_ptr<char[]>> blocks_;
  std::size_t used_ = 0;
  std::size_t capacity_ = 0;
  std::size_t allocated_ = 0;
};

// Builds a column row by row; starts typed by the first non-null value and turns to kMixed when a
// later one differs. Not thread-safe.
class ColumnBuilder {
 public:
  ColumnBuilder();

  void append_null();
  void append_nulls(std::size_t n);
  void append_bool(bool v);
  void append_int(std::int64_t v);
  void append_float(double v, std::uint8_t fraction_digits = 0);  // Null when not finite.
  void append_timestamp(std::int64_t ns);
  void append_string(std::string_view v);  // Copies the bytes.
  void append_borrowed_string(
      std::string_view v);   // Bytes kept alive by an owner given to add_owner.
  void append(ValueView v);  // Copies strings.

  void add_owner(Column::Owner owner);
  void reserve(std::size_t rows);
  std::size_t size() const { return rows_; }
  std::size_t memory_bytes() const;

  // The column; the builder is empty afterwards and can be used again.
  ColumnPtr finish();

 private:
  void visit_values(const auto& visit);  // With the vector of `kind_`, unless that is kNull.
  void become(Kind kind);
  void fill_with_placeholders();  // Up to rows_.
  void become_mixed();
  Arena& arena();

  Kind kind_ = Kind::kNull;
  std::size_t rows_ = 0;
  NullBitmap nulls_;
  std::vector<std::uint8_t> bytes_;  // Bools, or fraction digits as far as some are known.
  std::vector<std::int64_t> words_;
  std::vector<double> floats_;
  std::vector<std::string_view> strings_;
  std::vector<Value> mixed_;
  std::shared_ptr<Arena> arena_;
  std::vector<Column::Owner> owners_;
};

}  // namespace lynxdb::event
