// The pieces of a Go time layout, for formatting and for parsing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "platform/base/ascii.h"

namespace lynxdb::logql::templates {

enum class Part : std::uint8_t {
  kLiteral,
  kYear,
  kShortYear,
  kMonth,
  kMonthName,
  kDay,
  kWeekday,
  kYearDay,
  kHour,
  kHour12,
  kMinute,
  kSecond,
  kFraction,
  kHalfOfDay,
  kZoneName,
  kOffset,
};

struct LayoutChunk {
  std::string_view text;
  Part part = Part::kLiteral;
};

inline bool has_digit_at(std::string_view text, std::size_t at) {
  return at < text.size() && base::is_digit(text[at]);
}

inline bool starts_fraction(std::string_view text) {
  return has_digit_at(text, 1) && (text[0] == '.' || text[0] == ',');
}

// `layout` is not empty.
LayoutChunk first_chunk(std::string_view layout);

}  // namespace lynxdb::logql::templates
