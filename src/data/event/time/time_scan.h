// The small pieces that time formats share: digits, fractions, zones. Positions are pointers into a
// text that ends at `end`; a function that does not fit returns null and reads nothing beyond
// `end`.
#pragma once

#include <cstdint>
#include <string_view>

#include "platform/base/ascii.h"

namespace lynxdb::event {

using base::is_alpha;
using base::is_digit;
using base::is_space;

// The number written in two digits at `p`, or -1. Both bytes must be readable.
constexpr std::int32_t two_digits(const char* p) {
  return is_digit(p[0]) && is_digit(p[1]) ? (p[0] - '0') * 10 + (p[1] - '0') : -1;
}

// A time or a zone must not run on into a longer number or word: "10:30:005", "UTCx".
constexpr bool ends_word(const char* p, const char* end) {
  return p == end || !(is_digit(*p) || is_alpha(*p) || *p == '_');
}

// Behind AM or a zone. Hosts follow times, too, and are called "pm-1" or "MSK-DC01".
constexpr bool ends_item(const char* p, const char* end) {
  if (p == end || is_space(*p)) return true;
  if (*p == '.') return p + 1 == end || is_space(p[1]);
  constexpr std::string_view kEnds = ":,;|<>[](){}\"'";
  return kEnds.find(*p) != std::string_view::npos;
}

// Three letters in lower case as one number, to switch over.
constexpr std::uint32_t letters(std::string_view three) {
  std::uint32_t code = 0;
  for (const char c : three) code = code << 8U | (static_cast<unsigned char>(c) | 0x20U);
  return code;
}

// 70..99 are of the 20th century.
constexpr std::int32_t year_of_two_digits(std::int32_t year) {
  return year >= 70 ? year + 1900 : year + 2000;
}

// Z, +hhmm, +hh:mm or +hh (also with `-`); up to 23:59. Sets the seconds east of UTC.
const char* scan_zone_offset(const char* p, const char* end, std::int32_t& offset_s);
// UTC, GMT or Z as a whole word, any case.
const char* scan_zone_name(const char* p, const char* end);
// `.` or `,` and digits, those after the ninth are read over; or `:` and three digits. Returns `p`
// when there is none.
const char* scan_optional_fraction(const char* p, const char* end, std::int32_t& nanosecond);

}  // namespace lynxdb::event
