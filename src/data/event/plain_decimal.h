// The usual numbers in text, such as -12 and 3.50, read in one pass and without a call.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace lynxdb::event {

// Calls on_int(std::int64_t) or on_float(double) with what parse_number() gives, or returns false
// and leaves the text to it.
template <typename OnInt, typename OnFloat>
__attribute__((always_inline)) inline bool visit_plain_decimal(std::string_view text,
                                                               OnInt&& on_int, OnFloat&& on_float) {
  // Up to here the digits and the power of ten are exact floats, so only the quotient is rounded.
  static constexpr std::array kDivisors = {1e0, 1e1, 1e2,  1e3,  1e4,  1e5,  1e6, 1e7,
                                           1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14};
  const bool is_negative = text.starts_with('-');
  text.remove_prefix(is_negative ? 1 : 0);
  if (text.size() > kDivisors.size()) return false;
  std::int64_t units = 0;
  std::size_t at = 0;
  const auto take_digits = [&] {
    const std::size_t begin = at;
    for (; at < text.size() && text[at] >= '0' && text[at] <= '9'; ++at)
      units = units * 10 + (text[at] - '0');
    return at - begin;
  };
  if (take_digits() == 0) return false;
  if (at == text.size()) {
    on_int(is_negative ? -units : units);
    return true;
  }
  if (text[at++] != '.') return false;
  const std::size_t fraction_digits = take_digits();
  if (fraction_digits == 0 || at != text.size()) return false;
  const double value = static_cast<double>(units) / kDivisors[fraction_digits];
  on_float(is_negative ? -value : value);
  return true;
}

}  // namespace lynxdb::event
