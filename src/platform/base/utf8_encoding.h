// Writes Unicode code points as UTF-8. Callers pass only U+0000 to U+10FFFF, without surrogates.
#pragma once

#include <cstdint>
#include <string>

namespace lynxdb::base {

// Calls `put(char)` for each of the one to four bytes.
template <typename Put>
constexpr void encode_utf8(std::uint32_t code, Put put) {
  const auto put_trailing = [&](std::uint32_t shift) {
    put(static_cast<char>(0x80U | (code >> shift & 0x3fU)));
  };
  if (code < 0x80) return put(static_cast<char>(code));
  if (code < 0x800) {
    put(static_cast<char>(0xc0U | code >> 6U));
  } else if (code < 0x10000) {
    put(static_cast<char>(0xe0U | code >> 12U));
    put_trailing(6);
  } else {
    put(static_cast<char>(0xf0U | code >> 18U));
    put_trailing(12);
    put_trailing(6);
  }
  put_trailing(0);
}

inline void append_utf8(std::uint32_t code, std::string& out) {
  encode_utf8(code, [&out](char byte) { out += byte; });
}

}  // namespace lynxdb::base
