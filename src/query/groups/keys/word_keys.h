// The keys under which KeyInterner's tables hold whole numbers and texts.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <string_view>

#include "platform/base/text_hash.h"
#include "query/groups/keys/canonical.h"
#include "query/groups/keys/word_table.h"

namespace lynxdb::query::word_keys {

// The tag of a short text has its bytes 8 to 10, and its size on top.
constexpr std::size_t kShortBytesMax = 11;
constexpr std::uint32_t kWholeTag = 0xffffffffU;
constexpr std::uint32_t kLongTag = kWholeTag - 1;  // Not in the table: only the hash counts.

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

inline WordTable::Key whole_key(std::int64_t v) {
  return WordTable::key(static_cast<std::uint64_t>(v), kWholeTag);
}

__attribute__((always_inline)) inline WordTable::Key long_key(std::string_view text) {
  return {0, kLongTag, static_cast<std::uint32_t>(base::text_hash(text))};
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

// Up to 16 digits and punctuation marks, as of IPv4 addresses and dates, or hexadecimal digits
// differ in the low five bits of their bytes alone: those fit a key. Its tag has the size and the
// alphabet in the top four bits, which are 0 for a short text.
constexpr std::size_t kPackedBytesMax = 16;

// Of a text that is not short.
__attribute__((always_inline)) inline WordTable::Key packed_or_long_key(std::string_view text) {
  constexpr std::uint64_t kOnes = 0x0101'0101'0101'0101U;
  if (text.size() > kIntBytesMax) return long_key(text);
  const std::uint64_t head = base::word_at(text, 0);
  const std::uint64_t tail = base::word_at(text, text.size() - 8);
  const bool ends_in_digits = ((tail & 0xf0 * kOnes) == 0x30 * kOnes);
  if (ends_in_digits)
    if (const auto whole = canonical_int(text)) return whole_key(*whole);
  const std::uint64_t others = ((head ^ 0x20 * kOnes) | (tail ^ 0x20 * kOnes)) & 0xa0 * kOnes;
  const bool has_letters = ((head | tail) & kLetterBits) != 0;
  // Beside letters, each byte is a digit, 0x3_, or a letter, 0x6_.
  const bool is_hex = ((head ^ head << 2U) & (tail ^ tail << 2U) & kLetterBits) == kLetterBits;
  if (text.size() > kPackedBytesMax || others != 0 || (has_letters && !is_hex))
    return long_key(text);
  const std::uint64_t fifths = (head >> 4U & kOnes) | (tail >> 3U & 2 * kOnes);
  const auto top = static_cast<std::uint32_t>(text.size() - kShortBytesMax + (has_letters ? 8 : 0));
  return WordTable::key((head & 0x0f * kOnes) | (tail & 0x0f * kOnes) << 4U,
                        static_cast<std::uint32_t>(fifths | fifths >> 30U) | top << 28U);
}

inline WordTable::Key text_key(std::string_view text) {
  return text.size() <= kShortBytesMax ? short_key(text) : packed_or_long_key(text);
}

}  // namespace lynxdb::query::word_keys
