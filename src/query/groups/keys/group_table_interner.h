// The distinct values of one group key, numbered: rows become small codes.
//
// Values are the same when their text forms are (500, 500.0 and "500"). A code stands for a text;
// with which type it is printed is for the user of the codes to remember (group_table.h).
//
// Decimals such as 13.56 stay numbers until the first text comes, which might be one of theirs.
#pragma once

#include <bit>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/column.h"
#include "platform/base/check.h"
#include "platform/base/chunked_array.h"
#include "platform/base/hash.h"
#include "query/groups/keys/decimal_units.h"
#include "query/groups/keys/dense_codes.h"
#include "query/groups/keys/group_table_texts.h"
#include "query/groups/keys/word_table.h"

namespace lynxdb::query {

struct MixedWordHash {
  using is_avalanching = void;
  std::size_t operator()(std::uint64_t v) const { return base::mix64(v + 0x9e3779b97f4a7c15ULL); }
};
using WordMap = boost::unordered_flat_map<std::uint64_t, std::uint32_t, MixedWordHash>;

inline std::size_t bytes_of(const WordMap& map) {
  return map.bucket_count() * (sizeof(WordMap::value_type) + 1);
}

// Codes count from 0 in order of first appearance. Not thread-safe.
class KeyInterner {
 public:
  static constexpr std::uint32_t kNone = kNoCode;

  // The code of each row of [first, first + count) of `column`, which holds no lists.
  void encode(const event::Column& column, std::size_t first, std::size_t count,
              std::uint32_t* codes);
  void encode(std::span<const event::ValueView> scalars, std::uint32_t* codes);
  std::uint32_t intern(event::ValueView scalar);
  // Code i of `other` is code result[i] here. Once interrupted() the result means nothing.
  std::vector<std::uint32_t> merge(const KeyInterner& other);

  std::uint32_t size() const { return static_cast<std::uint32_t>(forms_.size()); }
  bool is_null(std::uint32_t code) const { return code == null_; }
  // The value of the code as one of `type`, which must be a type it was seen with. Borrowed until
  // the interner changes. `scratch` holds the text of a number that is to be a string.
  event::ValueView value(std::uint32_t code, event::Type type, std::string& scratch) const;
  std::string text(std::uint32_t code) const;
  std::uint64_t hash(std::uint32_t code) const;  // Its value_hash().
  // Two steps that bring a code's value from memory, the second one some time after the first.
  void prefetch_word(std::uint32_t code) const { __builtin_prefetch(&words_[code]); }
  void prefetch_text(std::uint32_t code) const {
    if (forms_[code] == Form::kText)
      __builtin_prefetch(std::bit_cast<const char*>(std::uintptr_t{words_[code]}));
  }

  // How many keys its tables have. Who expects as many need not grow to them step by step.
  struct Fill {
    std::size_t short_keys = 0;
    std::size_t long_keys = 0;
  };
  Fill fill() const { return {short_.size(), long_.size()}; }
  void reserve(const Fill& fill) {
    short_.reserve(fill.short_keys);
    long_.reserve(fill.long_keys);
  }

  std::size_t memory_bytes() const;

 private:
  // Beyond kDecimal: decimals that are written with so many fraction digits.
  enum class Form : std::uint8_t { kNull, kWhole, kText, kDecimal };

  std::uint32_t add(Form form, std::uint64_t word) {
    LYNXDB_CHECK(forms_.size() < kNone - 2);
    words_.push_back(word);
    forms_.push_back(form);
    return size() - 1;
  }
  std::uint64_t keep_text(std::string_view text);  // Gives the word of its code.
  std::uint32_t add_text(std::string_view text);
  std::string_view text_of(std::uint32_t code) const;  // Of Form::kText.
  std::int64_t whole_of(std::uint32_t code) const {
    return static_cast<std::int64_t>(words_[code]);
  }

  event::ValueView decimal_of(std::uint32_t code) const {
    const auto digits = static_cast<int>(forms_[code]) - static_cast<int>(Form::kDecimal);
    return event::ValueView::floating(std::bit_cast<double>(words_[code]),
                                      static_cast<std::uint8_t>(digits));
  }
  event::ValueView stored(std::uint32_t code) const;  // With the type of its form.

  // Comes before any text is looked for.
  void expect_texts() {
    if (!has_texts_) print_decimals();
  }
  void print_decimals();

  std::uint32_t null_code();
  std::uint32_t whole_code(std::int64_t v);
  std::uint32_t word_code(const WordTable::Key& key, std::string_view text);
  std::uint32_t long_code(std::uint32_t hash, std::string_view text);
  std::uint32_t string_code(std::string_view text);
  std::uint32_t float_code(event::ValueView v);
  std::uint32_t timestamp_code(std::int64_t ns);
  std::uint32_t bool_code(bool v);

  // These take up to kKeysAtOnce values.
  void encode_wholes(const std::int64_t* values, std::size_t count, std::uint32_t* codes);
  // `digits`: the fraction digits of each; null where all are 0.
  void encode_floats(const double* values, const std::uint8_t* digits, std::size_t count,
                     std::uint32_t* codes);
  void encode_texts(const std::string_view* texts, std::size_t count, std::uint32_t* codes);
  // Of a float that has no code yet; kNone if it has to be printed. One with units_ is short.
  std::uint32_t add_number(double value, std::uint8_t digits, bool has_units);
  // Sets codes[i] for each i of `places`.
  void encode_by_text(const double* values, const std::uint8_t* digits,
                      std::span<const std::uint8_t> places, std::uint32_t* codes);
  // These set codes[i] where that is easy, else to kNone: of all texts, and of those at `places`.
  void find_texts(const std::string_view* texts, std::size_t count, WordTable::Key* keys,
                  std::uint32_t* codes) const;
  template <typename Places>
  void find_long(const std::string_view* texts, const WordTable::Key* keys, Places places,
                 std::uint32_t* codes) const;

  template <typename T, typename Encode>
  void encode_present(const event::Column& column, std::span<const T> values, std::size_t first,
                      std::size_t count, std::uint32_t* codes, Encode&& encode);
  void encode_timestamps(const event::Column& column, std::size_t first, std::size_t count,
                         std::uint32_t* codes);
  void find_known_entries();
  void note_new_entries(std::span<const std::uint32_t> entries);
  void intern_new_entries();
  void encode_mostly_known(std::span<const std::uint32_t> entries, std::uint32_t* codes);
  void encode_dictionary(const event::Column& column, std::size_t first, std::size_t count,
                         std::uint32_t* codes);

  // Of each code: the bits of its number, or the address of its text in texts_, as `size:u32
  // bytes`.
  base::ChunkedArray<std::uint64_t> words_;
  std::vector<Form> forms_;
  std::shared_ptr<event::Arena> texts_ = std::make_shared<event::Arena>();
  boost::unordered_flat_map<std::uint32_t, std::int64_t> times_;  // Of texts that came as one.

  bool has_texts_ = false;  // From then on no code has a decimal's form.
  std::uint32_t null_ = kNone;
  std::uint32_t bools_[2] = {kNone, kNone};
  WordTable short_;  // Whole numbers and short texts.
  TextTable long_;
  // Shortcuts to codes: from small whole numbers, from floats by their units_, and from other
  // floats and timestamps.
  DenseCodes small_;
  DenseCodes decimals_;
  DecimalUnits units_;
  WordTable printed_;

  // Codes of the entries of the dictionary that came last: batches of one source often share one.
  event::ColumnPtr dictionary_;
  std::vector<std::uint32_t> dictionary_codes_;
  std::size_t unnumbered_ = 0;              // No more of its entries lack a code.
  std::vector<std::uint32_t> new_entries_;  // Scratch of encode_dictionary.
};

}  // namespace lynxdb::query
