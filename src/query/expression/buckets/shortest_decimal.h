// A number as people see it: its shortest decimal text.
#pragma once

#include <array>
#include <charconv>
#include <cstdint>
#include <string>
#include <utility>

namespace lynxdb::query {

// d.ddd * 10^exponent, without the point.
struct ShortestDecimal {
  std::string digits;
  std::int64_t exponent = 0;
};

// `value` is finite and not negative.
inline ShortestDecimal shortest_decimal(double value) {
  std::array<char, 32> buffer;  // d.ddde+xx
  const char* const end = std::to_chars(buffer.data(), buffer.data() + buffer.size(), value,
                                        std::chars_format::scientific)
                              .ptr;
  std::string digits(buffer.data(), static_cast<std::size_t>(end - buffer.data()));
  const std::size_t exponent_at = digits.find('e');
  const std::int64_t exponent = std::stoi(digits.substr(exponent_at + 1));
  digits.resize(exponent_at);
  std::erase(digits, '.');
  return {std::move(digits), exponent};
}

}  // namespace lynxdb::query
