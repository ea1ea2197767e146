// The escapes of Go's string literals, as LogQL and Loki's label sets have them.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "platform/base/ascii.h"
#include "platform/base/utf8_encoding.h"

namespace lynxdb::base {

inline std::optional<std::uint32_t> take_digits(std::string_view& text, std::size_t digits,
                                                int radix) {
  if (text.size() < digits) return std::nullopt;
  std::uint32_t code = 0;
  if (std::from_chars(text.data(), text.data() + digits, code, radix).ptr != text.data() + digits)
    return std::nullopt;
  text.remove_prefix(digits);
  return code;
}

// `text` starts after the backslash. False if the escape is invalid.
inline bool take_go_escape(std::string_view& text, char quote, std::string& out) {
  if (text.empty()) return false;
  const char kind = text[0];
  if (!is_digit(kind)) text.remove_prefix(1);
  if (kind == 'u' || kind == 'U') {
    const auto code = take_digits(text, kind == 'u' ? 4 : 8, 16);
    if (!code || *code > 0x10ffff || (*code >= 0xd800 && *code <= 0xdfff)) return false;
    append_utf8(*code, out);
  } else if (kind == 'x' || is_digit(kind)) {
    const auto code = kind == 'x' ? take_digits(text, 2, 16) : take_digits(text, 3, 8);
    if (!code || *code > 0xff) return false;
    out += static_cast<char>(*code);
  } else if (kind == quote) {
    out += quote;
  } else {
    const std::size_t index = std::string_view("abfnrtv\\").find(kind);
    if (index == std::string_view::npos) return false;
    out += "\a\b\f\n\r\t\v\\"[index];
  }
  return true;
}

}  // namespace lynxdb::base
