#include "query/expression/functions/formatting.h"

#include <fmt/format.h>
#include <fmt/printf.h>
#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/utf8.h"
#include "query/execution/expression_memory.h"
#include "query/expression/nodes/values.h"
#include "query/spl2/functions.h"

namespace lynxdb::query {
namespace {

// Beyond it, a float is not known to the unit, and no int holds it for sure.
constexpr double kWholeMax = 9e18;

std::optional<double> real_of(event::ValueView value) {
  const event::ValueView number = event::to_number(value);
  if (number.is_null()) return std::nullopt;
  return number.type() == event::Type::kInt ? static_cast<double>(number.as_int())
                                            : number.as_float();
}

std::optional<std::int64_t> whole_of(event::ValueView value) {
  const event::ValueView number = event::to_number(value);
  if (number.type() == event::Type::kInt) return number.as_int();
  if (number.is_null() || !(std::abs(number.as_float()) < kWholeMax)) return std::nullopt;
  return static_cast<std::int64_t>(number.as_float());
}

std::string with_commas(std::string digits) {
  const std::size_t first = digits.starts_with('-') ? 1 : 0;
  for (std::size_t at = std::min(digits.find('.'), digits.size()); at > first + 3;)
    digits.insert(at -= 3, ",");
  return digits;
}

std::string duration_of(double seconds) {
  constexpr double kMsPerSecond = 1000;
  const std::int64_t ms = std::llround(std::abs(seconds) * kMsPerSecond);
  const std::int64_t whole = ms / 1000;
  const std::int64_t days = whole / 86'400;
  return fmt::format("{}{}{:02}:{:02}:{:02}{}", seconds < 0 ? "-" : "",
                     days > 0 ? fmt::format("{}+", days) : "", whole / 3600 % 24, whole / 60 % 60,
                     whole % 60, ms % 1000 > 0 ? fmt::format(".{:03}", ms % 1000) : "");
}

// The character with that code point, or the first one of a text.
std::optional<std::string> character_of(event::ValueView value) {
  if (value.type() == event::Type::kString) {
    const std::string_view text = value.as_string();
    std::size_t size = 1;
    while (size < text.size() && base::is_continuation(text[size])) ++size;
    return std::string(text.substr(0, size));
  }
  const std::optional<std::int64_t> code = whole_of(value);
  if (!code || !std::in_range<utf8proc_int32_t>(*code)) return std::nullopt;
  const auto point = static_cast<utf8proc_int32_t>(*code);
  if (!utf8proc_codepoint_valid(point)) return std::nullopt;
  std::array<utf8proc_uint8_t, 4> bytes{};
  return std::string(bytes.begin(), bytes.begin() + utf8proc_encode_char(point, bytes.data()));
}

// `spec` is all of one conversion, such as %05.1f.
std::optional<std::string> printed_value(const std::string& spec, event::ValueView value) {
  const auto is_one_of = [&](std::string_view kinds) {
    return kinds.find(spec.back()) != std::string_view::npos;
  };
  if (is_one_of("s")) return fmt::sprintf(spec, event::text(value));
  if (is_one_of("c")) {
    const std::optional<std::string> character = character_of(value);
    if (!character) return std::nullopt;
    return fmt::sprintf(spec.substr(0, spec.size() - 1) + "s", *character);
  }
  if (const auto whole = whole_of(value); whole && is_one_of("diuxXo"))
    return fmt::sprintf(spec.substr(0, spec.size() - 1) + "ll" + spec.back(), *whole);
  if (const auto real = real_of(value); real && is_one_of("fFeEgG"))
    return fmt::sprintf(spec, *real);
  return std::nullopt;
}

// Behind the flags, width and precision at `at`. Three digits each, so that results stay small.
std::size_t conversion_at(std::string_view format, std::size_t at) {
  const auto skip_digits = [&] {
    at = std::min({format.find_first_not_of("0123456789", at), at + 3, format.size()});
  };
  at = std::min(format.find_first_not_of("-+ 0#", at), format.size());
  skip_digits();
  if (at < format.size() && format[at] == '.') {
    ++at;
    skip_digits();
  }
  return at;
}

}  // namespace

std::optional<std::string> styled_number(event::ValueView value, std::string_view name) {
  using enum spl2::NumberStyle;
  const std::optional<spl2::NumberStyle> style = spl2::number_style(name);
  const std::optional<double> real = real_of(value);
  const std::optional<std::int64_t> whole = whole_of(value);
  if (!real || !std::isfinite(*real)) return std::nullopt;
  const bool is_whole = whole && static_cast<double>(*whole) == *real;
  if (style == kCommas)
    return with_commas(is_whole ? std::to_string(*whole) : fmt::format("{:.2f}", *real));
  if (style == kBinary && is_whole && *whole >= 0) return fmt::format("{:b}", *whole);
  if (style == kHex && is_whole) return fmt::format("0x{:X}", static_cast<std::uint64_t>(*whole));
  if (style == kDuration && std::abs(*real) < kWholeMax / 1000) return duration_of(*real);
  return std::nullopt;
}

std::optional<std::string> printed(std::string_view format,
                                   std::span<const event::ValueView> values) {
  std::string text;
  for (std::size_t at = 0; at < format.size(); ++at) {
    if (format[at] != '%' || format.substr(at, 2) == "%%") {
      text += format[at];
      if (format[at] == '%') ++at;
      continue;
    }
    const std::size_t last = conversion_at(format, at + 1);
    if (last == format.size() || values.empty()) return std::nullopt;
    const auto part = printed_value(std::string(format.substr(at, last + 1 - at)), values.front());
    if (!part || !fits_as_value(text.size() + part->size())) return std::nullopt;
    text += *part;
    values = values.subspan(1);
    at = last;
  }
  return text;
}

}  // namespace lynxdb::query
