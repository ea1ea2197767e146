// Integers as Go source writes them, which templates also apply to labels: "010" is 8.
#pragma once

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>

#include "platform/base/ascii.h"

namespace lynxdb::logql::templates {

// With a sign, a prefix for the radix, and underscores between digits.
inline std::optional<std::int64_t> read_integer_literal(std::string_view text) {
  std::string digits = text.starts_with('-') ? "-" : "";
  if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
  if (text.empty() || !base::is_digit(text[0]) || text.ends_with('_') ||
      text.find("__") != std::string_view::npos || text.find('-') != std::string_view::npos)
    return std::nullopt;
  const char prefix = text.size() > 2 && text[0] == '0' ? base::to_lower(text[1]) : '\0';
  const int radix = prefix == 'x' ? 16 : prefix == 'b' ? 2 : text[0] == '0' ? 8 : 10;
  digits += text.substr(prefix == 'x' || prefix == 'b' || prefix == 'o' ? 2 : 0);
  std::erase(digits, '_');
  std::int64_t value = 0;
  const auto [end, error] =
      std::from_chars(digits.data(), digits.data() + digits.size(), value, radix);
  if (error != std::errc{} || end != digits.data() + digits.size()) return std::nullopt;
  return value;
}

}  // namespace lynxdb::logql::templates
