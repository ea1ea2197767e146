// Numbers as std::from_chars reads them: in any locale, without spaces, a plus or a prefix.
#pragma once

#include <charconv>
#include <optional>
#include <string_view>

namespace lynxdb::base {

// False unless all of `text` is a number that fits. `number` may have changed even then.
template <typename Number>
[[nodiscard]] bool read_number(std::string_view text, Number& number) {
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  return error == std::errc() && end == text.end();
}

template <typename Number>
std::optional<Number> to_number(std::string_view text) {
  Number number = 0;
  return read_number(text, number) ? std::optional(number) : std::nullopt;
}

}  // namespace lynxdb::base
