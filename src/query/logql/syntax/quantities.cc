#include "query/logql/syntax/quantities.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <limits>
#include <system_error>

#include "platform/base/ascii.h"
#include "platform/base/duration_units.h"
#include "platform/base/hex.h"
#include "platform/base/size_units.h"
#include "platform/base/text.h"

namespace lynxdb::logql {
namespace {

// Removes a leading sign. True if it was a minus.
bool take_sign(std::string_view& text) {
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  return is_negative;
}

std::string_view take_digits(std::string_view& text) {
  std::size_t count = 0;
  while (count < text.size() && base::is_digit(text[count])) ++count;
  const std::string_view digits = text.substr(0, count);
  text.remove_prefix(count);
  return digits;
}

bool has_hex_prefix(std::string_view text) {
  return text.starts_with("0x") || text.starts_with("0X");
}

// Go allows an underscore between two digits, and after `0x`.
std::optional<std::string> without_underscores(std::string_view text) {
  const bool is_hex = has_hex_prefix(text);
  const auto is_digit = is_hex ? base::is_hex_digit : base::is_digit;
  std::string digits;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '_') {
      digits += text[i];
      continue;
    }
    const bool follows_digit = i > 0 && (is_digit(text[i - 1]) || (is_hex && i == 2));
    if (!follows_digit || i + 1 == text.size() || !is_digit(text[i + 1])) return std::nullopt;
  }
  return digits;
}

std::optional<double> read_unsigned_number(std::string_view text) {
  const bool is_hex = has_hex_prefix(text);
  const std::string_view digits = text.substr(is_hex ? 2 : 0);
  if (digits.empty() || !(base::is_hex_digit(digits[0]) || digits[0] == '.')) return std::nullopt;
  if (is_hex && digits.find_first_of("pP") == std::string_view::npos) return std::nullopt;
  double value = 0;
  const char* last = digits.data() + digits.size();
  const auto [end, error] = std::from_chars(
      digits.data(), last, value, is_hex ? std::chars_format::hex : std::chars_format::general);
  if (end != last || error == std::errc::invalid_argument) return std::nullopt;
  // from_chars does not tell an underflow, which Go accepts, from an overflow.
  if (error != std::errc{}) value = std::strtod(std::string(text).c_str(), nullptr);
  if (std::isinf(value)) return std::nullopt;
  return value;
}

constexpr std::uint64_t kMagnitudeMax = std::uint64_t{1} << 63U;

// Rounds as Go does, in floating point.
std::uint64_t fraction_ns(std::string_view digits, std::uint64_t unit_ns) {
  std::uint64_t numerator = 0;
  double scale = 1;
  for (const char digit : digits) {
    if (numerator > kMagnitudeMax / 10) break;
    numerator = numerator * 10 + static_cast<std::uint64_t>(digit - '0');
    scale *= 10;
  }
  return static_cast<std::uint64_t>(static_cast<double>(numerator) *
                                    (static_cast<double>(unit_ns) / scale));
}

// One number and its unit.
std::optional<std::uint64_t> take_duration_part(std::string_view& text, bool has_days) {
  const std::string_view whole = take_digits(text);
  std::string_view fraction;
  if (text.starts_with('.')) {
    text.remove_prefix(1);
    fraction = take_digits(text);
  }
  const std::string_view unit = text.substr(0, text.find_first_of(".0123456789"));
  text.remove_prefix(unit.size());
  const base::DurationUnit* known = base::duration_unit(
      unit, has_days ? base::DurationSyntax::kPrometheus : base::DurationSyntax::kGo);
  if (known == nullptr || (whole.empty() && fraction.empty())) return std::nullopt;
  const auto unit_ns = static_cast<std::uint64_t>(known->ns);
  std::uint64_t count = 0;
  if (!whole.empty() &&
      std::from_chars(whole.data(), whole.data() + whole.size(), count).ec != std::errc{})
    return std::nullopt;
  if (count > kMagnitudeMax / unit_ns) return std::nullopt;
  return count * unit_ns + fraction_ns(fraction, unit_ns);
}

std::optional<std::int64_t> read_any_duration(std::string_view text, bool has_days) {
  const bool is_negative = take_sign(text);
  if (text == "0") return 0;
  if (text.empty()) return std::nullopt;
  const std::uint64_t limit = is_negative ? kMagnitudeMax : kMagnitudeMax - 1;
  std::uint64_t total = 0;
  while (!text.empty()) {
    const auto part = take_duration_part(text, has_days);
    if (!part || *part > limit - total) return std::nullopt;
    total += *part;
  }
  return static_cast<std::int64_t>(is_negative ? 0 - total : total);
}

}  // namespace

std::optional<double> read_number(std::string_view text) {
  if (base::equal_ignoring_case(text, "nan")) return std::numeric_limits<double>::quiet_NaN();
  const bool is_negative = take_sign(text);
  std::optional<double> value;
  if (base::equal_ignoring_case(text, "inf") || base::equal_ignoring_case(text, "infinity")) {
    value = std::numeric_limits<double>::infinity();
  } else if (text.find('_') == std::string_view::npos) {
    value = read_unsigned_number(text);
  } else if (const auto digits = without_underscores(text)) {
    value = read_unsigned_number(*digits);
  }
  if (value && is_negative) return -*value;
  return value;
}

std::optional<std::int64_t> read_duration_ns(std::string_view text) {
  return read_any_duration(text, false);
}

std::optional<std::int64_t> read_query_duration_ns(std::string_view text) {
  return read_any_duration(text, true);
}

std::optional<std::uint64_t> read_bytes(std::string_view text) {
  std::string digits(text.substr(0, text.find_first_not_of("0123456789.,")));
  const auto unit = base::size_unit_bytes(base::trim(text.substr(digits.size())));
  std::erase(digits, ',');
  const auto count = read_unsigned_number(digits);
  if (!unit || !count || *count * *unit >= 0x1p64) return std::nullopt;
  return static_cast<std::uint64_t>(*count * *unit);
}

std::string number_text(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  // Beyond 2^53 the fixed format has exact digits, where Go pads the shortest ones with zeros.
  const bool is_large = std::abs(value) >= 0x1p53;
  std::array<char, 400> buffer;
  char* end = std::to_chars(buffer.data(), buffer.data() + buffer.size(), value,
                            is_large ? std::chars_format::scientific : std::chars_format::fixed)
                  .ptr;
  if (!is_large) return {buffer.data(), end};
  char* mark = std::find(buffer.data(), end, 'e');
  std::size_t exponent = 0;
  std::from_chars(mark + 2, end, exponent);
  std::string text(buffer.data(), mark);
  std::erase(text, '.');
  text.resize(exponent + (value < 0 ? 2 : 1), '0');
  return text;
}

}  // namespace lynxdb::logql
