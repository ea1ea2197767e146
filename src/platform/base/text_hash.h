// Hashing short texts without a call, for hash tables whose keys come from logs.
#pragma once

#include <bit>
#include <cstdint>
#include <string_view>

#include "platform/base/hash.h"
#include "platform/base/text_words.h"

namespace lynxdb::base {

// Nobody outside of the process knows it, so nobody can send keys that all have the same hash.
extern const std::uint64_t kHashSecret;

// Both halves of a product of 128 bits, as one.
inline std::uint64_t folded_product(std::uint64_t a, std::uint64_t b) {
  __extension__ using Wide = unsigned __int128;
  const Wide product = static_cast<Wide>(a) * b;
  return static_cast<std::uint64_t>(product ^ (product >> 64U));
}

// Differs from process to process. All of its bits are well spread.
__attribute__((always_inline)) inline std::uint64_t text_hash(std::string_view text) {
  constexpr std::uint64_t kOdd = 0x9e3779b97f4a7c15U;
  const std::size_t size = text.size();
  const std::uint64_t key = kHashSecret;
  if (size > 96) return xxh3(text, key);
  std::uint64_t hash = ~key + size * kOdd;
  if (size > 16 && size <= 48) {
    // Three parts that may overlap, each with a key of its own, and none waits for another.
    const auto part = [&](std::size_t at, int turn) {
      return folded_product(word_at(text, at) ^ std::rotl(key, turn), word_at(text, at + 8) ^ hash);
    };
    return folded_product(part(0, 0) + part(size / 2 - 8, 21) + part(size - 16, 42), kOdd);
  }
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

// For standard containers, which may then be asked by view.
struct TextHash {
  using is_transparent = void;
  std::size_t operator()(std::string_view text) const { return text_hash(text); }
};

}  // namespace lynxdb::base
