// Numbers and durations as people read them.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace lynxdb::output {

// "1234567.25" -> "1,234,567.25". Text with an exponent stays as it is.
std::string with_thousands_separators(std::string_view number);
std::string with_thousands_separators(std::uint64_t number);

// A float as it is printed (event::append_text), rounded: to three decimals, and to three digits
// below 1. "375.916666666667" -> "375.917", "0.0123456789" -> "0.0123".
std::string rounded_number(std::string_view number);

// Whether it has more decimals than people write: a computed number.
bool has_long_fraction(std::string_view number);

// "0.4ms", "89ms", "1.25s", "2m05s".
std::string duration_text(std::chrono::nanoseconds duration);

// "1 event", "2 events".
std::string counted(std::uint64_t count, std::string_view noun);

}  // namespace lynxdb::output
