// Reading and comparing short texts a word at a time, without a call.
#pragma once

#include <cstdint>
#include <cstring>
#include <string_view>

namespace lynxdb::base {

template <typename Word = std::uint64_t>
std::uint64_t word_at(std::string_view text, std::size_t at) {
  Word word = 0;
  std::memcpy(&word, text.data() + at, sizeof word);
  return word;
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
