#include "query/sort/sort_keys.h"

#include <algorithm>
#include <bit>
#include <optional>
#include <utility>

#include "platform/base/text_words.h"
#include "query/execution/interruptible_sort.h"
#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/field.h"
#include "query/sort/radix_sort.h"
#include "query/spl2/expressions/level_scale.h"

namespace lynxdb::query {
namespace {

constexpr unsigned kRankShift = 61;
constexpr unsigned kRankBits = 3;
enum Rank : std::uint64_t { kNull, kBool, kNumber, kTimestamp, kText };

// Ints up to here keep all their bits in a prefix.
constexpr std::int64_t kExactIntMax = std::int64_t{1} << 49U;

constexpr std::uint64_t prefix_of(Rank rank, std::uint64_t value) {
  return (static_cast<std::uint64_t>(rank) << kRankShift) | (value >> kRankBits);
}

// Maps doubles to integers in the same order.
std::uint64_t ordered_bits(double value) {
  const auto bits = std::bit_cast<std::uint64_t>(value == 0 ? 0.0 : value);
  constexpr std::uint64_t kSign = 1ULL << 63U;
  return (bits & kSign) != 0 ? ~bits : bits | kSign;
}

std::uint64_t prefix_of_number(double value) { return prefix_of(kNumber, ordered_bits(value)); }

std::uint64_t prefix_of_time(std::int64_t ns) {
  return prefix_of(kTimestamp, static_cast<std::uint64_t>(ns) ^ (1ULL << 63U));
}

std::uint64_t prefix_of_text(std::string_view text) {
  if (text.size() >= 8) return prefix_of(kText, __builtin_bswap64(base::word_at(text, 0)));
  std::uint64_t bits = 0;
  for (std::size_t i = 0; i < 8; ++i)
    bits = (bits << 8U) | (i < text.size() ? static_cast<unsigned char>(text[i]) : 0U);
  return prefix_of(kText, bits);
}

// Ids often begin with a digit. Bit 6 tells letters from all else that a number can have.
bool has_letter_but_e(std::uint64_t word) {
  constexpr std::uint64_t kEach = 0x0101'0101'0101'0101U;
  const std::uint64_t not_e = ((word ^ kEach * 'e') & kEach * 0x1f) + kEach * 0x3f;
  return (word & not_e & kEach * 0x40) != 0;
}

// Numbers begin with one of these (after spaces): most text is told apart by its first byte.
bool may_be_number(std::string_view text) {
  if (text.empty()) return false;
  if (text.size() >= 8 && has_letter_but_e(base::word_at(text, 0))) return false;
  const char c = text.front();
  return (c >= '0' && c <= '9') || c == '+' || c == '-' || c == '.' ||
         static_cast<unsigned char>(c) <= ' ';
}

std::uint64_t prefix_of_string(std::string_view text) {
  if (!may_be_number(text)) return prefix_of_text(text);
  const std::optional<ValueView> number = event::parse_number(text);
  if (!number || number->is_null()) return prefix_of_text(text);
  return prefix_of_number(number->type() == Type::kInt ? static_cast<double>(number->as_int())
                                                       : number->as_float());
}

ValueView first_element(ValueView value) {
  return value.type() == Type::kList ? value.list_at(0) : value;
}

std::uint64_t prefix_of_value(ValueView value) {
  value = first_element(value);
  switch (value.type()) {
    case Type::kNull:
    case Type::kList:
      return prefix_of(kNull, 0);
    case Type::kBool:
      return prefix_of(kBool, value.as_bool() ? 1U << kRankBits : 0U);
    case Type::kInt:
      return prefix_of_number(static_cast<double>(value.as_int()));
    case Type::kFloat:
      return prefix_of_number(value.as_float());
    case Type::kTimestamp:
      return prefix_of_time(value.as_int());
    case Type::kString:
      return prefix_of_string(value.as_string());
  }
  return 0;
}

std::string_view text_at(const event::Column& column, std::uint32_t row) {
  if (column.kind() == Kind::kString) return column.string_values()[row];
  return first_element(column.view(row)).as_string();
}

// A prefix has so many bytes of a text, too.
constexpr std::size_t kTextWordBytes = 7;
constexpr std::uint64_t kTextGoesOn = 2 * kTextWordBytes + 1;

// The bytes from `offset` on, filled up with zeros, and below them the length, as far as the words
// up to here show it: that tells "a" from "a\0".
std::uint64_t text_word(std::string_view text, std::size_t offset) {
  if (text.size() > offset + kTextWordBytes)
    return (__builtin_bswap64(base::word_at(text, offset)) & ~std::uint64_t{0xff}) | kTextGoesOn;
  std::uint64_t bits = 0;
  for (std::size_t i = offset; i < text.size(); ++i)
    bits |= std::uint64_t{static_cast<unsigned char>(text[i])} << (56 - 8 * (i - offset));
  return bits | (text.size() + kTextWordBytes - offset);
}

template <typename T>
int three_way(const T& a, const T& b) {
  return a < b ? -1 : (b < a ? 1 : 0);
}

// Two values of one rank, neither null.
int compare_same_rank(Rank rank, const event::Column& a, std::uint32_t a_row,
                      const event::Column& b, std::uint32_t b_row) {
  if (a.kind() == Kind::kFloat && b.kind() == Kind::kFloat)
    return three_way(a.float_values()[a_row], b.float_values()[b_row]);
  if (a.kind() == Kind::kInt && b.kind() == Kind::kInt)
    return three_way(a.int_values()[a_row], b.int_values()[b_row]);
  const ValueView x = first_element(a.view(a_row));
  const ValueView y = first_element(b.view(b_row));
  if (rank == kTimestamp) return three_way(x.as_int(), y.as_int());
  if (rank == kText) return x.as_string().compare(y.as_string());
  return event::sort_compare(x, y);
}

template <typename Prefix>
void fill(std::vector<std::uint64_t>& prefixes, const event::Column& column, Prefix&& prefix) {
  for (std::size_t row = 0; row < prefixes.size(); ++row)
    prefixes[row] = column.is_null(row) ? prefix_of(kNull, 0) : prefix(row);
}

event::ColumnPtr in_level_order(const event::ColumnPtr& levels) {
  if (levels->kind() == Kind::kDictionary) return map_dictionary(levels, in_level_order);
  event::ColumnBuilder places;
  places.reserve(levels->size());
  for (std::size_t row = 0; row < levels->size(); ++row)
    places.append(spl2::level_order(first_element(levels->view(row))));
  return places.finish();
}

}  // namespace

SortKeys::SortKeys(const event::EventBatch& batch, std::span<const spl2::SortKey> keys)
    : rows_(batch.rows()) {
  keys_.reserve(keys.size());
  for (const spl2::SortKey& key : keys) {
    event::ColumnPtr column = resolve_field(batch, key.field);
    if (key.of_levels) column = in_level_order(column);
    keys_.push_back(extract(std::move(column), key.descending));
  }
}

SortKeys::Key SortKeys::extract(event::ColumnPtr column, bool descending) {
  Key key{std::move(column), {}, descending, false};
  const event::Column& values = *key.column;
  key.prefixes.resize(values.size());
  switch (values.kind()) {
    case Kind::kInt: {
      const std::span<const std::int64_t> ints = values.int_values();
      key.exact = std::all_of(ints.begin(), ints.end(),
                              [](std::int64_t v) { return v > -kExactIntMax && v < kExactIntMax; });
      fill(key.prefixes, values,
           [&](std::size_t row) { return prefix_of_number(static_cast<double>(ints[row])); });
      break;
    }
    case Kind::kFloat:
      fill(key.prefixes, values,
           [&](std::size_t row) { return prefix_of_number(values.float_values()[row]); });
      break;
    case Kind::kTimestamp:
      fill(key.prefixes, values,
           [&](std::size_t row) { return prefix_of_time(values.int_values()[row]); });
      break;
    case Kind::kString:
      fill(key.prefixes, values,
           [&](std::size_t row) { return prefix_of_string(values.string_values()[row]); });
      break;
    case Kind::kDictionary: {
      std::vector<std::uint64_t> of_entry;
      for (const std::string_view entry : values.dictionary()->string_values())
        of_entry.push_back(prefix_of_string(entry));
      fill(key.prefixes, values, [&](std::size_t row) { return of_entry[values.codes()[row]]; });
      break;
    }
    default:
      key.exact = values.kind() == Kind::kNull || values.kind() == Kind::kBool;
      fill(key.prefixes, values,
           [&](std::size_t row) { return prefix_of_value(values.view(row)); });
  }
  if (descending)
    for (std::uint64_t& prefix : key.prefixes) prefix = ~prefix;
  return key;
}

int SortKeys::compare_behind_prefix(const Key& a, std::uint32_t a_row, const Key& b,
                                    std::uint32_t b_row) {
  const std::uint64_t prefix = a.descending ? ~a.prefixes[a_row] : a.prefixes[a_row];
  const std::uint64_t rank = prefix >> kRankShift;
  if (rank == kNull || rank == kBool) return 0;
  const int order = compare_same_rank(static_cast<Rank>(rank), *a.column, a_row, *b.column, b_row);
  return a.descending ? -order : order;
}

// Sorts by one word of a key at a time, and then each run of equal words by the next. A row's
// value is read once for each word, not once for each comparison.
class SortKeys::Sorter {
 public:
  Sorter(const SortKeys& keys, const Cancellation& cancellation)
      : keys_(keys), cancellation_(cancellation) {}

  // `rows` ascend.
  Result<> sort(std::span<WordOfRow> rows) {
    TRY(sort_by({}, rows));
    while (!levels_.empty()) {
      Level& level = levels_.back();
      const std::span<WordOfRow> run = take_run(level.rest);
      const std::optional<Word> next = run.size() > 1 ? after(level.word, run[0]) : std::nullopt;
      if (level.rest.empty()) levels_.pop_back();
      if (next) TRY(sort_by(*next, run));
    }
    return cancellation_.check();
  }

 private:
  enum class Part : std::uint8_t {
    kPrefix,
    kWhole,  // All bits of a number or a time.
    kText,   // As text_word().
    kOther,  // There is no word: the rows are compared.
  };
  struct Word {
    std::size_t key = 0;
    Part part = Part::kPrefix;
    std::size_t offset = 0;  // Of kText.
  };
  // Rows that are sorted by `word`, and whose runs are still to be looked at.
  struct Level {
    Word word;
    std::span<WordOfRow> rest;
  };

  static std::span<WordOfRow> take_run(std::span<WordOfRow>& rows) {
    std::size_t size = 1;
    while (size < rows.size() && rows[size].word == rows[0].word) ++size;
    return std::exchange(rows, rows.subspan(size)).first(size);
  }

  // What tells rows apart that have the same `word` as `one`; nullopt when they are equal.
  std::optional<Word> after(const Word& word, const WordOfRow& one) const {
    const Key& key = keys_.keys_[word.key];
    const std::uint64_t bits = key.descending ? ~one.word : one.word;
    if (word.part == Part::kText && (bits & 0xffU) == kTextGoesOn)
      return Word{word.key, Part::kText, word.offset + kTextWordBytes};
    const std::uint64_t rank = bits >> kRankShift;
    if (word.part == Part::kPrefix && !key.exact && rank != kNull && rank != kBool) {
      if (rank == kText) return Word{word.key, Part::kText, kTextWordBytes};
      const Kind kind = key.column->kind();
      const bool is_plain = kind == Kind::kInt || kind == Kind::kFloat || kind == Kind::kTimestamp;
      return Word{word.key, is_plain ? Part::kWhole : Part::kOther};
    }
    if (word.key + 1 == keys_.keys_.size()) return std::nullopt;
    return Word{word.key + 1};
  }

  Result<> count(std::size_t rows) {
    if ((unchecked_ += rows) < kRowsPerLook) return {};
    unchecked_ = 0;
    return cancellation_.check();
  }

  template <typename Bits>
  Result<> load(std::span<WordOfRow> rows, bool inverted, const Bits& bits) {
    const std::uint64_t flip = inverted ? ~std::uint64_t{0} : 0;
    for (WordOfRow& each : rows) {
      each.word = bits(each.row) ^ flip;
      TRY(count(1));
    }
    return {};
  }

  // Sorted rows lie all over the memory, and so do their texts.
  Result<> load_text_words(const Key& key, std::size_t offset, std::span<WordOfRow> rows) {
    constexpr std::size_t kAhead = 8;
    const std::span<const std::string_view> texts = key.column->string_values();
    std::size_t i = 0;
    return load(rows, key.descending, [&](std::uint32_t row) {
      if (!texts.empty() && ++i + 2 * kAhead < rows.size()) {
        __builtin_prefetch(&texts[rows[i + 2 * kAhead].row]);
        const std::string_view soon = texts[rows[i + kAhead].row];
        __builtin_prefetch(soon.data() + std::min(offset, soon.size()));
      }
      return text_word(text_at(*key.column, row), offset);
    });
  }

  Result<> load_texts(const Key& key, std::size_t& offset, std::span<WordOfRow> rows) {
    const auto text = [&](std::uint32_t row) { return text_at(*key.column, row); };
    TRY(load_text_words(key, offset, rows));
    const std::string_view first = text(rows[0].row);
    const auto is_alike = [&](const WordOfRow& each) { return each.word == rows[0].word; };
    if (first.size() <= offset + kTextWordBytes || !std::ranges::all_of(rows, is_alike)) return {};
    // What all have in common is skipped at once: equal texts may be long.
    std::string_view common = first.substr(offset);
    for (const WordOfRow& each : rows) {
      const std::string_view other = text(each.row).substr(offset);
      if (!other.starts_with(common))
        common = {common.begin(), std::ranges::mismatch(common, other).in1};
      TRY(count(1));
    }
    offset += common.size();
    return load_text_words(key, offset, rows);
  }

  Result<> sort_by(Word word, std::span<WordOfRow> rows) {
    const Key& key = keys_.keys_[word.key];
    const event::Column& column = *key.column;
    switch (word.part) {
      case Part::kPrefix:
        TRY(load(rows, false, [&](std::uint32_t row) { return key.prefixes[row]; }));
        break;
      case Part::kWhole:
        TRY(load(rows, key.descending, [&](std::uint32_t row) {
          return column.kind() == Kind::kFloat
                     ? ordered_bits(column.float_values()[row])
                     : static_cast<std::uint64_t>(column.int_values()[row]) ^ (1ULL << 63U);
        }));
        break;
      case Part::kText:
        TRY(load_texts(key, word.offset, rows));
        break;
      case Part::kOther:
        return sort_by_comparing(rows);
    }
    TRY(radix_sort(rows, scratch_, cancellation_));
    levels_.push_back({word, rows});
    return {};
  }

  Result<> sort_by_comparing(std::span<WordOfRow> rows) {
    const auto is_before = [this](const WordOfRow& a, const WordOfRow& b) {
      const int order = compare(keys_, a.row, keys_, b.row);
      return order != 0 ? order < 0 : a.row < b.row;
    };
    if (rows.size() > kRowsPerLook)
      return interruptible_sort(rows.begin(), rows.end(), cancellation_, is_before);
    std::ranges::sort(rows, is_before);
    return count(rows.size());
  }

  static constexpr std::size_t kRowsPerLook = 4096;

  const SortKeys& keys_;
  const Cancellation& cancellation_;
  std::vector<Level> levels_;
  std::vector<WordOfRow> scratch_;
  std::size_t unchecked_ = 0;  // Rows since the last look at the cancellation.
};

Result<std::vector<std::uint32_t>> SortKeys::sorted_rows(const Cancellation& cancellation) const {
  std::vector<WordOfRow> entries(rows_);
  for (std::uint32_t row = 0; row < rows_; ++row) entries[row].row = row;
  if (!keys_.empty() && rows_ > 1) TRY(Sorter(*this, cancellation).sort(entries));
  std::vector<std::uint32_t> rows(rows_);
  std::ranges::transform(entries, rows.begin(), &WordOfRow::row);
  return rows;
}

}  // namespace lynxdb::query
