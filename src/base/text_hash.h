// Hashing and comparing short texts without a call, for hash tables whose keys come from logs.
#pragma once

#include <cstdint>
#include <cstring>
#include <string_view>

#include "base/hash.h"

namespace lynxdb::base {

// Nobody outside of the process knows it, so nobody can send keys that all have the same hash.
extern const std::uint64_t kHashSecret;

// Both halves of a product of 128 bits, as one.
inline std::uint64_t folded_product(std::uint64_t a, std::uint64_t b) {
  __extension__ using Wide = unsigned __int128;
  const Wide product = static_cast<Wide>(a) * b;
  return static_cast<std::uint64_t>(product ^ (product >> 64U));
}

template <typename Word = std::uint64_t>
std::uint64_t word_at(std::string_view text, std::size_t at) {
  Word word = 0;
  std::memcpy(&word, text.data() + at, sizeof word);
  return word;
}

// Differs from process to process. All of its bits are well spread.
__attribute__((always_inline)) inline std::uint64_t text_hash(std::string_view text) {
  constexpr std::uint64_t kOdd = 0x9e3779b97f4a7c15U;
  const std::size_t size = text.size();
  const std::uint64_t key = kHashSecret;
  if (size > 96) return xxh3(text, key);
  std::uint64_t hash = ~key + size * kOdd;
  std::uint64_t a = 0;
  std::uint64_t b = 0;
  if (size > 16) {
    std::size_t at = 0;
    do {
      hash = folded_product(word_at(text, at) ^ key, word_at(text, at + 8) ^ hash);
    } while ((at += 16) + 16 < size);
    a = word_at(text, size - 16);
    b = word_at(text, size - 8);
  } else if (size >= 8) {
    a = word_at(text, 0);
    b = word_at(text, size - 8);
  } else if (size >= 4) {
    a = word_at<std::uint32_t>(text, 0);
    b = word_at<std::uint32_t>(text, size - 4);
  } else if (size > 0) {
    a = word_at<std::uint8_t>(text, 0);
    b = word_at<std::uint8_t>(text, size / 2) << 8U | word_at<std::uint8_t>(text, size - 1);
  }
  return folded_product(folded_product(a ^ key, b ^ hash), kOdd);
}

__attribute__((always_inline)) inline bool same_text(std::string_view a, std::string_view b) {
  const std::size_t size = a.size();
  if (size != b.size()) return false;
  const auto differ = [&](std::size_t at) { return word_at(a, at) ^ word_at(b, at); };
  if (size >= 16) {
    if (size > 48) return a == b;
    const auto of_two = [&](std::size_t at) { return differ(at) | differ(at + 8); };
    return (of_two(0) | of_two(size / 2 - 8) | of_two(size - 16)) == 0;
  }
  if (size >= 8) return (differ(0) | differ(size - 8)) == 0;
  if (size >= 4)
    return word_at<std::uint32_t>(a, 0) == word_at<std::uint32_t>(b, 0) &&
           word_at<std::uint32_t>(a, size - 4) == word_at<std::uint32_t>(b, size - 4);
  return size == 0 || (a[0] == b[0] && a[size / 2] == b[size / 2] && a[size - 1] == b[size - 1]);
}

}  // namespace lynxdb::base
