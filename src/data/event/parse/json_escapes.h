// The backslash escapes of JSON strings (RFC 8259, section 7). Nothing at or beyond `end` is read.
// The functions are inlined because parsers call them for each escape of each event.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "platform/base/hex.h"
#include "platform/base/utf8_encoding.h"

namespace lynxdb::event {

// The UTF-16 code unit of a `\uXXXX` at `p`, or -1.
[[gnu::always_inline]] inline int json_code_unit(const char* p, const char* end) {
  if (end - p < 6 || p[0] != '\\' || p[1] != 'u') return -1;
  return base::leading_hex<4>({p + 2, 4});
}

// The length of the escape whose backslash is at `p`, or 0 if it is not valid.
[[gnu::always_inline]] inline std::size_t json_escape_length(const char* p, const char* end) {
  if (end - p < 2) return 0;
  const char c = p[1];
  if (c == '"' || c == '\\' || c == '/') return 2;
  if (c == 'u') return json_code_unit(p, end) >= 0 ? 6 : 0;
  return c == 'n' || c == 't' || c == 'r' || c == 'b' || c == 'f' ? 2 : 0;
}

// What a backslash and `letter` stand for.
constexpr char json_escaped_character(char letter) {
  switch (letter) {
    case 'b':
      return '\b';
    case 'f':
      return '\f';
    case 'n':
      return '\n';
    case 'r':
      return '\r';
    case 't':
      return '\t';
    default:
      return letter;
  }
}

// Reads the valid `\uXXXX` at `p`, or a surrogate pair of them. A lone surrogate gives U+FFFD.
[[gnu::always_inline]] inline std::uint32_t take_json_code_point(const char*& p, const char* end) {
  constexpr std::uint32_t kReplacementCharacter = 0xfffd;
  const auto first = static_cast<std::uint32_t>(base::leading_hex<4>({p + 2, 4}));
  p += 6;
  if (first < 0xd800 || first > 0xdfff) return first;
  const auto second = static_cast<std::uint32_t>(json_code_unit(p, end));
  if (first > 0xdbff || second < 0xdc00 || second > 0xdfff) return kReplacementCharacter;
  p += 6;
  return 0x10000 + ((first - 0xd800) << 10U) + (second - 0xdc00);
}

// Reads the valid escape at `p` and calls `put(char)` for each byte of its UTF-8, which is always
// shorter than the escape.
template <typename Put>
[[gnu::always_inline]] inline void take_json_escape(const char*& p, const char* end, Put put) {
  if (p[1] == 'u') return base::encode_utf8(take_json_code_point(p, end), put);
  put(json_escaped_character(p[1]));
  p += 2;
}

// Appends the meaning of the escape that `text` starts with, and returns the number of bytes read.
// The backslash of an invalid escape is appended as it is.
inline std::size_t append_json_escape(std::string_view text, std::string& out) {
  const char* p = text.data();
  const char* const end = p + text.size();
  if (json_escape_length(p, end) == 0)
    out += *p++;
  else
    take_json_escape(p, end, [&out](char byte) { out += byte; });
  return static_cast<std::size_t>(p - text.data());
}

}  // namespace lynxdb::event
