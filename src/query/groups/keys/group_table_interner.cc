// Codes of values, and values of codes; group_table_columns.cc has the loops over columns.
#include "query/groups/keys/group_table_interner.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstring>

#include "platform/base/scatter.h"
#include "query/execution/event_names.h"
#include "query/execution/interrupted.h"
#include "query/groups/keys/value_hash.h"
#include "query/groups/keys/word_keys.h"

namespace lynxdb::query {

using word_keys::kLongTag;
using word_keys::kShortBytesMax;
using word_keys::kWholeTag;
using word_keys::packed_or_long_key;
using word_keys::short_key;
using word_keys::text_key;
using word_keys::whole_key;

namespace {

constexpr std::size_t kTextsAhead = 8;
// In printed_, tags of floats are their fraction digits.
constexpr std::uint32_t kTimestampTag = 0x100;

inline std::string_view text_in(const char* record) {
  return {record + sizeof(std::uint32_t),
          base::word_at<std::uint32_t>({record, sizeof(std::uint32_t)}, 0)};
}

// 0, 1, 2 and so on, without a list of them.
struct FirstPlaces {
  std::size_t count;
  std::size_t size() const { return count; }
  std::size_t operator[](std::size_t at) const { return at; }
};

ValueView float_printed_as(std::string_view text) {
  double number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return event::as_written(ValueView::floating(number), text);
}

}  // namespace

inline std::uint64_t KeyInterner::keep_text(std::string_view text) {
  LYNXDB_CHECK(text.size() < kNone);
  const auto size = static_cast<std::uint32_t>(text.size());
  char* const record = texts_->allocate(sizeof size + size);
  std::memcpy(record, &size, sizeof size);
  if (size > 0) std::memcpy(record + sizeof size, text.data(), size);
  return std::bit_cast<std::uintptr_t>(record);
}

std::uint32_t KeyInterner::add_text(std::string_view text) {
  return add(Form::kText, keep_text(text));
}

void KeyInterner::print_decimals() {
  has_texts_ = true;
  std::string text;
  for (std::uint32_t code = 0; code < size(); ++code) {
    if (forms_[code] < Form::kDecimal) continue;
    text = event::text(decimal_of(code));
    words_[code] = keep_text(text);
    forms_[code] = Form::kText;
    const WordTable::Key key = text_key(text);
    const auto its_code = [code] { return code; };
    if (key.tag == kLongTag)
      long_.find_or_add(key.hash, [](std::uint32_t) { return false; }, its_code);
    else
      short_.find_or_add(key, its_code);
  }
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
    small_.expect(key.word);
    return code;
  });
}

inline std::uint32_t KeyInterner::long_code(std::uint32_t hash, std::string_view text) {
  return long_.find_or_add(
      hash, [&](std::uint32_t code) { return base::same_text(text_of(code), text); },
      [&] { return add_text(text); });
}

std::uint32_t KeyInterner::whole_code(std::int64_t v) { return word_code(whole_key(v), {}); }

std::uint32_t KeyInterner::string_code(std::string_view text) {
  expect_texts();
  const WordTable::Key key = text_key(text);
  return key.tag == kLongTag ? long_code(key.hash, text) : word_code(key, text);
}

std::uint32_t KeyInterner::float_code(ValueView v) {
  if (!has_texts_) {
    const double value = v.as_float();
    const std::uint8_t digits = v.fraction_digits();
    std::uint32_t code = kNone;
    encode_floats(&value, &digits, 1, &code);
    return code;
  }
  const auto bits = std::bit_cast<std::uint64_t>(v.as_float());
  return printed_.find_or_add(WordTable::key(bits, v.fraction_digits()),
                              [&] { return string_code(event::text(v)); });
}

std::uint32_t KeyInterner::timestamp_code(std::int64_t ns) {
  const auto bits = static_cast<std::uint64_t>(ns);
  return printed_.find_or_add(WordTable::key(bits, kTimestampTag), [&] {
    std::string text;
    event::append_timestamp(ns, text);
    const std::uint32_t code = string_code(text);
    times_[code] = ns;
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
  WordTable::Key keys[kKeysAtOnce];
  const auto look_up = [&](std::size_t size, auto&& place) {
    with_lead(
        size,
        [&](std::size_t at) {
          keys[place(at)] = whole_key(values[place(at)]);
          short_.prefetch(keys[place(at)]);
        },
        [&](std::size_t at) { codes[place(at)] = short_.peek(keys[place(at)]); });
    resolve_missing(
        codes, count, [&](std::size_t i) { short_.prefetch_further(keys[i]); },
        [&](std::size_t i) { return word_code(keys[i], {}); });
  };
  if (small_.empty()) return look_up(count, [](std::size_t i) { return i; });
  std::uint32_t highest = 0;
  for (std::size_t i = 0; i < count; ++i) {
    const std::uint32_t code = codes[i] = small_.at(static_cast<std::uint64_t>(values[i]));
    highest = std::max(highest, code);
  }
  if (highest != kNone) return;
  std::uint8_t missing[kKeysAtOnce];
  const std::size_t size = list_missing(codes, count, missing);
  look_up(size, [&](std::size_t at) { return missing[at]; });
  for (const std::size_t i : std::span(missing, size)) small_.keep(keys[i].word, codes[i]);
}

// Slot, address and bytes of a text are three lines of memory: each step fetches one of all texts.
template <typename Places>
void KeyInterner::find_long(const std::string_view* texts, const WordTable::Key* keys,
                            Places places, std::uint32_t* codes) const {
  std::uint8_t found[kKeysAtOnce];
  std::size_t size = 0;
  for (std::size_t at = 0; at < places.size(); ++at)
    codes[places[at]] = long_.candidate(keys[places[at]].hash);
  base::scatter(
      places.size(), [&](std::size_t at) { return codes[places[at]] != kNone ? 1 : 0; },
      [&](std::size_t at, std::size_t is_found) {
        found[size] = static_cast<std::uint8_t>(places[at]);
        size += is_found;
      });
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
      [&](std::size_t at) __attribute__((always_inline)) {
        if (!base::same_text(text_in(records[at]), texts[found[at]])) codes[found[at]] = kNone;
      });
}

void KeyInterner::find_texts(const std::string_view* texts, std::size_t count, WordTable::Key* keys,
                             std::uint32_t* codes) const {
  // The texts of one partition, or of a dictionary, lie far apart.
  const auto fetch = [](std::string_view text) {
    __builtin_prefetch(text.data());
    __builtin_prefetch(&text.back());
  };
  if (std::all_of(texts, texts + count, [](auto text) { return text.size() > kIntBytesMax; })) {
    for (std::size_t i = 0; i < count; ++i) {
      fetch(texts[std::min(i + kTextsAhead, count - 1)]);
      keys[i] = word_keys::long_key(texts[i]);
      long_.prefetch(keys[i].hash);
    }
    return find_long(texts, keys, FirstPlaces{count}, codes);
  }
  std::uint8_t long_places[kKeysAtOnce];
  std::uint8_t short_places[kKeysAtOnce];
  std::size_t candidates = 0;
  std::size_t short_count = 0;
  base::scatter(
      count, [&](std::size_t i) { return texts[i].size() > kShortBytesMax ? 1 : 0; },
      [&](std::size_t i, std::size_t is_longer) {
        long_places[candidates] = short_places[i - candidates] = static_cast<std::uint8_t>(i);
        candidates += is_longer;
      });
  for (; short_count < count - candidates; ++short_count) {
    const std::size_t i = short_places[short_count];
    keys[i] = short_key(texts[i]);
    short_.prefetch(keys[i]);
  }
  std::size_t long_count = 0;
  for (std::size_t at = 0; at < candidates; ++at) {
    fetch(texts[long_places[std::min(at + kTextsAhead, candidates - 1)]]);
    const std::uint8_t i = long_places[at];
    keys[i] = packed_or_long_key(texts[i]);
    if (keys[i].tag != kLongTag) {
      short_.prefetch(keys[i]);
      short_places[short_count++] = i;
    } else {
      long_.prefetch(keys[i].hash);
      long_places[long_count++] = i;
    }
  }
  for (const std::size_t i : std::span(short_places, short_count)) codes[i] = short_.peek(keys[i]);
  find_long(texts, keys, std::span(long_places, long_count), codes);
}

void KeyInterner::encode_texts(const std::string_view* texts, std::size_t count,
                               std::uint32_t* codes) {
  if (count == 0) return;
  expect_texts();
  WordTable::Key keys[kKeysAtOnce];
  find_texts(texts, count, keys, codes);
  resolve_missing(
      codes, count, [&](std::size_t i) { short_.prefetch_further(keys[i]); },
      [&](std::size_t i) {
        return keys[i].tag == kLongTag ? long_code(keys[i].hash, texts[i])
                                       : word_code(keys[i], texts[i]);
      });
}

inline ValueView KeyInterner::stored(std::uint32_t code) const {
  if (forms_[code] == Form::kText) return ValueView::string(text_of(code));
  if (forms_[code] == Form::kWhole) return ValueView::integer(whole_of(code));
  return forms_[code] == Form::kNull ? ValueView() : decimal_of(code);
}

std::vector<std::uint32_t> KeyInterner::merge(const KeyInterner& other) {
  std::vector<std::uint32_t> mapping(other.size(), kNone);
  ValueView values[kKeysAtOnce];
  for (std::uint32_t begin = 0; begin < other.size(); begin += kKeysAtOnce) {
    if (interrupted()) return mapping;
    const std::uint32_t count = std::min<std::uint32_t>(kKeysAtOnce, other.size() - begin);
    for (std::uint32_t i = 0; i < count; ++i) values[i] = other.stored(begin + i);
    encode(std::span(values, count), mapping.data() + begin);
  }
  for (const auto& [code, ns] : other.times_) times_[mapping[code]] = ns;
  return mapping;
}

ValueView KeyInterner::value(std::uint32_t code, Type type, std::string& scratch) const {
  if (is_null(code)) return {};
  const bool whole = forms_[code] == Form::kWhole;
  switch (type) {
    case Type::kBool:
      return ValueView::boolean(text_of(code) == "true");
    case Type::kInt:
      return ValueView::integer(whole_of(code));
    case Type::kFloat:
      if (whole) return ValueView::floating(static_cast<double>(whole_of(code)));
      return forms_[code] == Form::kText ? float_printed_as(text_of(code)) : decimal_of(code);
    case Type::kTimestamp:
      if (const auto time = times_.find(code); time != times_.end())
        return ValueView::timestamp(time->second);
      return ValueView::timestamp(0);
    case Type::kString:
      break;
    case Type::kNull:
    case Type::kList:
      return {};
  }
  if (forms_[code] == Form::kText) return ValueView::string(text_of(code));
  scratch = text(code);
  return ValueView::string(scratch);
}

std::string KeyInterner::text(std::uint32_t code) const {
  return is_null(code) ? std::string() : event::text(stored(code));
}

std::uint64_t KeyInterner::hash(std::uint32_t code) const {
  if (forms_[code] == Form::kText) return value_hash(text_of(code));
  return forms_[code] == Form::kWhole ? value_hash(whole_of(code)) : value_hash(stored(code));
}

std::size_t KeyInterner::memory_bytes() const {
  return words_.capacity() * sizeof(std::uint64_t) + forms_.capacity() + texts_->memory_bytes() +
         times_.bucket_count() * (sizeof(decltype(times_)::value_type) + 1) +
         (dictionary_codes_.capacity() + new_entries_.capacity()) * sizeof(std::uint32_t) +
         short_.memory_bytes() + long_.memory_bytes() + printed_.memory_bytes() +
         small_.memory_bytes() + decimals_.memory_bytes();
}

}  // namespace lynxdb::query
