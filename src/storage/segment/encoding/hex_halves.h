// Long hexadecimal ids in the body of a chunk: first the even digits of all of them, then the odd
// ones. A search for a part of an id reads one half, and only the pages of its few candidates from
// the other.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace lynxdb::segment {

// Of values of so many bytes. Each must have whole bytes in both halves.
constexpr bool has_hex_halves(std::size_t value_bytes) {
  return value_bytes >= 8 && value_bytes % 2 == 0;
}

// The digits ab cd become ac and bd, and the other way round.
constexpr void swap_inner_digits(char first, char second, char& to_first, char& to_second) {
  const auto a = static_cast<unsigned char>(first);
  const auto b = static_cast<unsigned char>(second);
  to_first = static_cast<char>((a & 0xf0U) | b >> 4U);
  to_second = static_cast<char>(a << 4U | (b & 0x0fU));
}

inline void append_hex_halves(std::string_view values, std::string& out) {
  const std::size_t half = values.size() / 2;
  out.resize(out.size() + values.size());
  char* const even = out.data() + out.size() - values.size();
  for (std::size_t i = 0; i < half; ++i)
    swap_inner_digits(values[2 * i], values[2 * i + 1], even[i], even[half + i]);
}

inline void append_joined_hex(std::string_view even, std::string_view odd, std::string& out) {
  out.resize(out.size() + 2 * even.size());
  char* const values = out.data() + out.size() - 2 * even.size();
  for (std::size_t i = 0; i < even.size(); ++i)
    swap_inner_digits(even[i], odd[i], values[2 * i], values[2 * i + 1]);
}

}  // namespace lynxdb::segment
