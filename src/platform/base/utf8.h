// Whether bytes are UTF-8, and how many characters they are.
#pragma once

#include <cstddef>
#include <string_view>

namespace lynxdb::base {

// What some programs put in front of UTF-8 text; no part of it.
inline constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";

// Well-formed as in RFC 3629: no overlong forms, no surrogates, nothing above U+10FFFF. For names
// that must survive XML, URLs and other people's file systems.
constexpr bool is_utf8(std::string_view bytes) {
  std::size_t i = 0;
  while (i < bytes.size()) {
    const auto lead = static_cast<unsigned char>(bytes[i++]);
    if (lead < 0x80) continue;
    if (lead < 0xc2 || lead > 0xf4) return false;
    const std::size_t following = lead < 0xe0 ? 1 : lead < 0xf0 ? 2 : 3;
    if (bytes.size() - i < following) return false;
    // Only the byte after the lead has bounds of its own.
    unsigned low = 0x80;
    unsigned high = 0xbf;
    if (lead == 0xe0) low = 0xa0;
    if (lead == 0xed) high = 0x9f;
    if (lead == 0xf0) low = 0x90;
    if (lead == 0xf4) high = 0x8f;
    for (std::size_t end = i + following; i < end; ++i, low = 0x80, high = 0xbf) {
      const auto byte = static_cast<unsigned char>(bytes[i]);
      if (byte < low || byte > high) return false;
    }
  }
  return true;
}

constexpr bool is_continuation(char byte) {
  return (static_cast<unsigned char>(byte) & 0xc0U) == 0x80U;
}

// One past the character that begins at `at`.
constexpr std::size_t next_character(std::string_view text, std::size_t at) {
  ++at;
  while (at < text.size() && is_continuation(text[at])) ++at;
  return at;
}

// Of any bytes: all that do not continue a character.
constexpr std::size_t count_characters(std::string_view text) {
  std::size_t count = 0;
  for (const char byte : text) count += is_continuation(byte) ? 0 : 1;
  return count;
}

}  // namespace lynxdb::base
