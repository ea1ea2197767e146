// Codes of values, and values of codes; group_table_columns.cc has the loops over columns.
#include "groups/keys/group_table_interner.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "base/check.h"
#include "base/text_hash.h"
#include "execution/interrupted.h"
#include "groups/keys/canonical.h"
#include "groups/keys/value_hash.h"

namespace lynxdb::query {

using event::Type;
using event::ValueView;

namespace {

// Whole numbers below this are looked up by index: status codes, levels. 16 KiB at most.
constexpr std::uint64_t kSmallMax = 1U << 12U;

// The tag of a short text has its bytes 8 to 10, and its size on top.
constexpr std::size_t kShortBytesMax = 11;
constexpr std::uint32_t kWholeTag = 0xffffffffU;
constexpr std::uint32_t kLongTag = kWholeTag - 1;  // Not in the table: only the hash counts.
constexpr std::size_t kTextsAhead = 8;
// Tags of floats are their fraction digits.
constexpr std::uint32_t kTimestampTag = 0x100;

// Fewer than 8 bytes as one word, the first one lowest, zeros behind. Bytes read twice agree.
inline std::uint64_t short_word(std::string_view text) {
  static_assert(std::endian::native == std::endian::little);
  const std::size_t size = text.size();
  const auto at = [&]<typename T>(T, std::size_t i) {
    return base::word_at<T>(text, i) << (8 * i);
  };
  if (size >= 4) return at(std::uint32_t{}, 0) | at(std::uint32_t{}, size - 4);
  if (size == 0) return 0;
  return at(std::uint8_t{}, 0) | at(std::uint8_t{}, size / 2) | at(std::uint8_t{}, size - 1);
}

inline std::string_view text_in(const char* record) {
  return {record + sizeof(std::uint32_t),
          base::word_at<std::uint32_t>({record, sizeof(std::uint32_t)}, 0)};
}

inline WordTable::Key whole_key(std::int64_t v) {
  return WordTable::key(static_cast<std::uint64_t>(v), kWholeTag);
}

// Texts of 8 to 48 bytes are covered by six words, whatever their size: names, paths and addresses
// differ in size from row to row, so a branch on it would often go wrong.
constexpr std::size_t kSixWordsBytes = 48;

template <typename Pair>
__attribute__((always_inline)) inline std::uint64_t over_six_words(std::size_t size, Pair&& pair) {
  const std::size_t last = size - 8;
  const auto at = [last](std::size_t i) { return std::min(8 * i, last); };
  return pair(0, at(1), 0) + pair(at(2), at(3), 1) + pair(at(4), last, 2);
}

__attribute__((always_inline)) inline WordTable::Key long_key(std::string_view text) {
  if (text.size() > kSixWordsBytes)
    return {0, kLongTag, static_cast<std::uint32_t>(base::text_hash(text))};
  constexpr std::uint64_t kOdd = 0x9e3779b97f4a7c15U;
  const std::uint64_t secret = base::kHashSecret;
  const std::uint64_t sum =
      over_six_words(text.size(), [&](std::size_t a, std::size_t b, std::uint64_t pair) {
        return base::folded_product(base::word_at(text, a) ^ (secret + pair * kOdd),
                                    base::word_at(text, b) ^ (std::rotl(secret, 29) - pair * kOdd));
      });
  return {0, kLongTag, static_cast<std::uint32_t>(base::folded_product(sum + text.size(), kOdd))};
}

__attribute__((always_inline)) inline bool same_long_text(std::string_view x, std::string_view y) {
  if (x.size() != y.size() || x.size() > kSixWordsBytes) return x == y;
  const auto differ = [&](std::size_t at) { return base::word_at(x, at) ^ base::word_at(y, at); };
  std::uint64_t difference = 0;
  over_six_words(x.size(), [&](std::size_t a, std::size_t b, std::uint64_t) {
    return difference |= differ(a) | differ(b);
  });
  return difference == 0;
}

__attribute__((always_inline)) inline WordTable::Key short_key(std::string_view text) {
  if (const auto whole = canonical_int(text)) return whole_key(*whole);
  const std::size_t size = text.size();
  const auto size_tag = static_cast<std::uint32_t>(size) << 24U;
  if (size < 8) return WordTable::key(short_word(text), size_tag);
  const std::uint64_t last = base::word_at<std::uint32_t>(text, size - 4);
  return WordTable::key(base::word_at(text, 0),
                        size_tag | static_cast<std::uint32_t>(last >> (8 * (12 - size))));
}

// Of a text that is not short.
__attribute__((always_inline)) inline std::optional<std::int64_t> long_whole(
    std::string_view text) {
  const std::uint64_t letters = base::word_at(text, 0) & kLetterBits;
  return (letters | (text.size() > kIntBytesMax ? 1 : 0)) == 0 ? canonical_int(text) : std::nullopt;
}

WordTable::Key text_key(std::string_view text) {
  if (text.size() <= kShortBytesMax) return short_key(text);
  const auto whole = long_whole(text);
  return whole ? whole_key(*whole) : long_key(text);
}

}  // namespace

inline std::uint32_t KeyInterner::add(Form form, std::uint64_t word) {
  LYNXDB_CHECK(forms_.size() < kNone - 2);
  words_.push_back(word);
  forms_.push_back(form);
  return size() - 1;
}

std::uint32_t KeyInterner::add_text(std::string_view text) {
  LYNXDB_CHECK(text.size() < kNone);
  const auto size = static_cast<std::uint32_t>(text.size());
  char* const record = texts_->allocate(sizeof size + size);
  std::memcpy(record, &size, sizeof size);
  if (size > 0) std::memcpy(record + sizeof size, text.data(), size);
  return add(Form::kText, std::bit_cast<std::uintptr_t>(record));
}

inline std::string_view KeyInterner::text_of(std::uint32_t code) const {
  return text_in(std::bit_cast<const char*>(std::uintptr_t{words_[code]}));
}

std::uint32_t KeyInterner::null_code() {
  if (null_ == kNone) null_ = add(Form::kNull, 0);
  return null_;
}

inline std::uint32_t KeyInterner::word_code(const WordTable::Key& key, std::string_view text) {
  return short_.find_or_add(key, [&] {
    if (key.tag != kWholeTag) return add_text(text);
    const std::uint32_t code = add(Form::kWhole, key.word);
    if (key.word >= kSmallMax) return code;
    if (key.word >= small_.size()) small_.resize(std::bit_ceil(key.word + 1), kNone);
    return small_[key.word] = code;
  });
}

inline std::uint32_t KeyInterner::long_code(std::uint32_t hash, std::string_view text) {
  return long_.find_or_add(
      hash, [&](std::uint32_t code) { return same_long_text(text_of(code), text); },
      [&] { return add_text(text); });
}

std::uint32_t KeyInterner::whole_code(std::int64_t v) { return word_code(whole_key(v), {}); }

std::uint32_t KeyInterner::string_code(std::string_view text) {
  const WordTable::Key key = text_key(text);
  return key.tag == kLongTag ? long_code(key.hash, text) : word_code(key, text);
}

std::uint32_t KeyInterner::float_code(ValueView v) {
  const auto bits = std::bit_cast<std::uint64_t>(v.as_float());
  return printed_.find_or_add(WordTable::key(bits, v.fraction_digits()), [&] {
    if (v.fraction_digits() == 0)
      if (const auto whole = canonical_int(v.as_float())) return whole_code(*whole);
    const std::uint32_t code = string_code(event::text(v));
    if (forms_[code] == Form::kText) numbers_[code] = bits;
    return code;
  });
}

std::uint32_t KeyInterner::timestamp_code(std::int64_t ns) {
  const auto bits = static_cast<std::uint64_t>(ns);
  return printed_.find_or_add(WordTable::key(bits, kTimestampTag), [&] {
    std::string text;
    event::append_timestamp(ns, text);
    const std::uint32_t code = string_code(text);
    numbers_[code] = bits;
    return code;
  });
}

std::uint32_t KeyInterner::bool_code(bool v) {
  std::uint32_t& code = bools_[v ? 1 : 0];
  if (code == kNone) code = string_code(v ? "true" : "false");
  return code;
}

std::uint32_t KeyInterner::intern(ValueView scalar) {
  switch (scalar.type()) {
    case Type::kBool:
      return bool_code(scalar.as_bool());
    case Type::kInt:
      return whole_code(scalar.as_int());
    case Type::kFloat:
      return float_code(scalar);
    case Type::kTimestamp:
      return timestamp_code(scalar.as_int());
    case Type::kString:
      return string_code(scalar.as_string());
    case Type::kNull:
    case Type::kList:
      break;
  }
  return null_code();
}

void KeyInterner::encode_wholes(const std::int64_t* values, std::size_t count,
                                std::uint32_t* codes) {
  const std::span<const std::uint32_t> small = small_;
  std::size_t done = 0;
  for (; done < count; ++done) {
    const auto word = static_cast<std::uint64_t>(values[done]);
    if (word >= small.size() || small[word] == kNone) break;
    codes[done] = small[word];
  }
  WordTable::Key keys[kKeysAtOnce];
  with_lead(
      count - done,
      [&](std::size_t i) {
        keys[done + i] = whole_key(values[done + i]);
        short_.prefetch(keys[done + i]);
      },
      [&](std::size_t i) { codes[done + i] = short_.peek(keys[done + i]); });
  resolve_missing(codes + done, count - done,
                  [&](std::size_t i) { return word_code(keys[done + i], {}); });
}

void KeyInterner::encode_floats(const double* values, const std::uint8_t* digits, std::size_t count,
                                std::uint32_t* codes) {
  WordTable::Key keys[kKeysAtOnce];
  const auto digits_of = [&](std::size_t i) {
    return digits != nullptr ? digits[i] : std::uint8_t{0};
  };
  with_lead(
      count,
      [&](std::size_t i) {
        keys[i] = WordTable::key(std::bit_cast<std::uint64_t>(values[i]), digits_of(i));
        printed_.prefetch(keys[i]);
      },
      [&](std::size_t i) { codes[i] = printed_.peek(keys[i]); });
  resolve_missing(codes, count, [&](std::size_t i) {
    return float_code(ValueView::floating(values[i], digits_of(i)));
  });
}

// Slot, address and bytes of a text are three lines of memory: each step fetches one of all texts.
void KeyInterner::find_long(const std::string_view* texts, const WordTable::Key* keys,
                            std::span<const std::uint8_t> places, std::uint32_t* codes) const {
  std::uint8_t found[kKeysAtOnce];
  std::size_t size = 0;
  for (const std::uint8_t i : places) codes[i] = long_.candidate(keys[i].hash);
  for (const std::uint8_t i : places) {
    found[size] = i;
    size += codes[i] != kNone ? 1 : 0;
  }
  const char* records[kKeysAtOnce];
  for (std::size_t at = 0; at < size; ++at)
    records[at] = std::bit_cast<const char*>(std::uintptr_t{words_[codes[found[at]]]});
  with_lead(
      size,
      [&](std::size_t at) {
        __builtin_prefetch(records[at]);
        __builtin_prefetch(std::bit_cast<const char*>(std::bit_cast<std::uintptr_t>(records[at]) +
                                                      sizeof(std::uint32_t) - 1 +
                                                      texts[found[at]].size()));
      },
      [&](std::size_t at) {
        if (!same_long_text(text_in(records[at]), texts[found[at]])) codes[found[at]] = kNone;
      });
}

void KeyInterner::encode_texts(const std::string_view* texts, std::size_t count,
                               std::uint32_t* codes) {
  WordTable::Key keys[kKeysAtOnce];
  std::uint8_t long_places[kKeysAtOnce];
  std::uint8_t short_places[kKeysAtOnce];
  std::size_t candidates = 0;
  std::size_t short_count = 0;
  for (std::size_t i = 0; i < count; ++i) {
    long_places[candidates] = short_places[i - candidates] = static_cast<std::uint8_t>(i);
    candidates += texts[i].size() > kShortBytesMax ? 1 : 0;
  }
  for (; short_count < count - candidates; ++short_count) {
    const std::size_t i = short_places[short_count];
    keys[i] = short_key(texts[i]);
    short_.prefetch(keys[i]);
  }
  std::size_t long_count = 0;
  for (std::size_t at = 0; at < candidates; ++at) {
    // The texts of one partition, or of a dictionary, lie far apart.
    const std::string_view ahead = texts[long_places[std::min(at + kTextsAhead, candidates - 1)]];
    __builtin_prefetch(ahead.data());
    __builtin_prefetch(&ahead.back());
    const std::uint8_t i = long_places[at];
    if (const auto whole = long_whole(texts[i])) {
      keys[i] = whole_key(*whole);
      short_.prefetch(keys[i]);
      short_places[short_count++] = i;
    } else {
      keys[i] = long_key(texts[i]);
      long_.prefetch(keys[i].hash);
      long_places[long_count++] = i;
    }
  }
  for (const std::size_t i : std::span(short_places, short_count)) codes[i] = short_.peek(keys[i]);
  find_long(texts, keys, std::span(long_places, long_count), codes);
  resolve_missing(codes, count, [&](std::size_t i) {
    return keys[i].tag == kLongTag ? long_code(keys[i].hash, texts[i])
                                   : word_code(keys[i], texts[i]);
  });
}

std::vector<std::uint32_t> KeyInterner::merge(const KeyInterner& other) {
  std::vector<std::uint32_t> mapping(other.size(), kNone);
  ValueView values[kKeysAtOnce];
  for (std::uint32_t begin = 0; begin < other.size(); begin += kKeysAtOnce) {
    if (interrupted()) return mapping;
    const std::uint32_t count = std::min<std::uint32_t>(kKeysAtOnce, other.size() - begin);
    for (std::uint32_t i = 0; i < count; ++i) {
      const Form form = other.forms_[begin + i];
      values[i] = form == Form::kText    ? ValueView::string(other.text_of(begin + i))
                  : form == Form::kWhole ? ValueView::integer(other.whole_of(begin + i))
                                         : ValueView();
    }
    encode(std::span(values, count), mapping.data() + begin);
  }
  for (const auto& [code, bits] : other.numbers_) numbers_[mapping[code]] = bits;
  return mapping;
}

ValueView KeyInterner::value(std::uint32_t code, Type type, std::string& scratch) const {
  if (is_null(code)) return {};
  const bool whole = forms_[code] == Form::kWhole;
  const auto bits = [&] {
    const auto found = numbers_.find(code);
    return found == numbers_.end() ? 0 : found->second;
  };
  switch (type) {
    case Type::kBool:
      return ValueView::boolean(text_of(code) == "true");
    case Type::kInt:
      return ValueView::integer(whole_of(code));
    case Type::kFloat:
      if (whole) return ValueView::floating(static_cast<double>(whole_of(code)));
      return event::as_written(ValueView::floating(std::bit_cast<double>(bits())), text_of(code));
    case Type::kTimestamp:
      return ValueView::timestamp(static_cast<std::int64_t>(bits()));
    case Type::kString:
      break;
    case Type::kNull:
    case Type::kList:
      return {};
  }
  if (!whole) return ValueView::string(text_of(code));
  scratch.clear();
  event::append_int(whole_of(code), scratch);
  return ValueView::string(scratch);
}

std::string KeyInterner::text(std::uint32_t code) const {
  if (forms_[code] == Form::kText) return std::string(text_of(code));
  std::string text;
  if (forms_[code] == Form::kWhole) event::append_int(whole_of(code), text);
  return text;
}

std::uint64_t KeyInterner::hash(std::uint32_t code) const {
  if (forms_[code] == Form::kText) return value_hash(text_of(code));
  return forms_[code] == Form::kWhole ? value_hash(whole_of(code)) : 0;
}

std::size_t KeyInterner::memory_bytes() const {
  return words_.capacity() * sizeof(std::uint64_t) + forms_.capacity() + texts_->memory_bytes() +
         numbers_.bucket_count() * (sizeof(decltype(numbers_)::value_type) + 1) +
         (small_.capacity() + dictionary_codes_.capacity() + new_entries_.capacity()) *
             sizeof(std::uint32_t) +
         short_.memory_bytes() + long_.memory_bytes() + printed_.memory_bytes();
}

}  // namespace lynxdb::query
