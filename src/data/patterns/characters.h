// Classes of bytes, as bits: one pass over a text tells which rules can apply to it.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <initializer_list>
#include <string_view>

namespace lynxdb::patterns {

using Classes = std::uint32_t;

inline constexpr Classes kDigit = 1U << 0U;
inline constexpr Classes kHexLetter = 1U << 1U;
inline constexpr Classes kOtherLetter = 1U << 2U;
inline constexpr Classes kUnderscore = 1U << 3U;
inline constexpr Classes kDot = 1U << 4U;
inline constexpr Classes kMinus = 1U << 5U;
inline constexpr Classes kPlus = 1U << 6U;
inline constexpr Classes kColon = 1U << 7U;
inline constexpr Classes kSlash = 1U << 8U;
inline constexpr Classes kBackslash = 1U << 9U;
inline constexpr Classes kAt = 1U << 10U;
inline constexpr Classes kHash = 1U << 11U;
inline constexpr Classes kMark = 1U << 12U;     // ! ?
inline constexpr Classes kDivider = 1U << 13U;  // Ends a part, but no URL.
inline constexpr Classes kBorder = 1U << 14U;   // Ends both.
inline constexpr Classes kOtherByte = 1U << 15U;

inline constexpr Classes kHex = kDigit | kHexLetter;
inline constexpr Classes kLetter = kHexLetter | kOtherLetter;
inline constexpr Classes kWord = kDigit | kLetter | kUnderscore;

inline constexpr auto kClassOfByte = [] {
  std::array<Classes, 256> table{};
  table.fill(kOtherByte);
  Classes bit = 1;
  for (const std::string_view bytes :
       {"0123456789", "abcdefABCDEF", "ghijklmnopqrstuvwxyzGHIJKLMNOPQRSTUVWXYZ", "_", ".", "-",
        "+", ":", "/", "\\", "@", "#", "!?", "=,;", " \"'<>()[]{}|"}) {
    for (const char c : bytes) table[static_cast<unsigned char>(c)] = bit;
    bit <<= 1U;
  }
  return table;
}();

inline constexpr std::size_t kNowhere = std::string_view::npos;

inline Classes class_of(char c) { return kClassOfByte[static_cast<unsigned char>(c)]; }
inline bool has_any(Classes classes, Classes wanted) { return (classes & wanted) != 0; }
inline bool has_only(Classes classes, Classes allowed) { return (classes & ~allowed) == 0; }

inline Classes classes_of(std::string_view text) {
  Classes classes = 0;
  for (const char c : text) classes |= class_of(c);
  return classes;
}

// Both are false outside the text, also at `0 - 1`.
inline bool is_at(std::string_view text, std::size_t at, Classes wanted) {
  return at < text.size() && has_any(class_of(text[at]), wanted);
}
inline bool is_at(std::string_view text, std::size_t at, char c) {
  return at < text.size() && text[at] == c;
}

// How many bytes from `at` on are of these classes.
inline std::size_t run_length(std::string_view text, std::size_t at, Classes wanted) {
  std::size_t end = at;
  while (is_at(text, end, wanted)) ++end;
  return end - at;
}

inline bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [&](std::string_view other) {
    return other.size() == word.size() && other[0] == word[0] && other == word;
  });
}

inline std::string_view without_last(std::string_view text, std::string_view signs) {
  return text.substr(0, text.find_last_not_of(signs) + 1);
}

}  // namespace lynxdb::patterns
