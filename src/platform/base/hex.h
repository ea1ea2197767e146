// Hexadecimal digits. Readers accept both cases, and no sign, prefix or space.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "platform/base/ascii.h"

namespace lynxdb::base {

// 0 to 15, or -1 for any other character.
constexpr int hex_digit(char c) {
  if (is_digit(c)) return c - '0';
  const int lower = c | 0x20;
  return lower >= 'a' && lower <= 'f' ? lower - 'a' + 10 : -1;
}

constexpr bool is_hex_digit(char c) { return hex_digit(c) >= 0; }

// The value of the first `Digits` characters, or -1 unless there are that many and all are digits.
template <std::size_t Digits>
constexpr int leading_hex(std::string_view text) {
  static_assert(Digits < 2 * sizeof(int));
  if (text.size() < Digits) return -1;
  int value = 0;
  for (std::size_t i = 0; i < Digits; ++i) {
    const int digit = hex_digit(text[i]);
    if (digit < 0) return -1;
    value = value * 16 + digit;
  }
  return value;
}

// Two lower-case digits for each byte.
inline std::string to_hex(std::string_view bytes) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  text.reserve(2 * bytes.size());
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    text += kDigits[byte >> 4U];
    text += kDigits[byte & 15U];
  }
  return text;
}

// The reverse of to_hex(); nullopt unless `text` consists of pairs of digits.
inline std::optional<std::string> from_hex(std::string_view text) {
  std::string bytes;
  for (; !text.empty(); text.remove_prefix(2)) {
    const int byte = leading_hex<2>(text);
    if (byte < 0) return std::nullopt;
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

}  // namespace lynxdb::base
