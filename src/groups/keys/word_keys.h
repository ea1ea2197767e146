// The keys under which KeyInterner's tables hold whole numbers and texts.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/text_hash.h"
#include "groups/keys/canonical.h"
#include "groups/keys/word_table.h"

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

// Of a text that is not short.
__attribute__((always_inline)) inline std::optional<std::int64_t> long_whole(
    std::string_view text) {
  const std::uint64_t letters = base::word_at(text, 0) & kLetterBits;
  return (letters | (text.size() > kIntBytesMax ? 1 : 0)) == 0 ? canonical_int(text) : std::nullopt;
}

inline WordTable::Key text_key(std::string_view text) {
  if (text.size() <= kShortBytesMax) return short_key(text);
  const auto whole = long_whole(text);
  return whole ? whole_key(*whole) : long_key(text);
}

}  // namespace lynxdb::query::word_keys
