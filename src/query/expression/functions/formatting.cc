#include "query/expression/functions/formatting.h"

#include <fmt/format.h>
#include <fmt/printf.h>
#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <utility>

#include "platform/base/utf8.h"
#include "query/execution/expression_memory.h"
#include "query/expression/nodes/values.h"
#include "query/spl2/functions.h"

namespace lynxdb::query {
namespace {

// Beyond it, a float is not known to the unit, and no int holds it for sure.
constexpr double kWholeMax = 9e18;

std::optional<std::int64_t> whole_of(event::ValueView value) {
  const event::ValueView number = event::to_number(value);
  if (number.type() == event::Type::kInt) return number.as_int();
  if (number.is_null() || !(std::abs(number.as_float()) < kWholeMax)) return std::nullopt;
  return static_cast<std::int64_t>(number.as_float());
}

std::string with_commas(std::string digits) {
  const std::size_t first = digits.find_first_not_of("-+ ");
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
    return std::string(text.substr(0, base::next_character(text, 0)));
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

// Reads one conversion from the front of a format, and takes its values from the front of a list.
class PrintfConversion {
 public:
  PrintfConversion(std::string_view& format, std::span<const event::ValueView>& values,
                   bool is_extended)
      : format_(format), values_(values), is_extended_(is_extended) {}

  std::optional<std::string> print() {
    flags_ = take(is_extended_ ? "-+ 0#'" : "-+ 0#", format_.size());
    const bool groups = std::erase(flags_, '\'') > 0;
    const std::optional<int> width = take_number();
    const std::optional<int> precision = take(".", 1).empty() ? -1 : take_number();
    if (!width || !precision || format_.empty() || values_.empty()) return std::nullopt;
    if (*width < 0) flags_ += '-';
    const char kind = is_extended_ && format_.front() == 'z' ? 's' : format_.front();
    format_.remove_prefix(1);
    const bool has_commas =
        groups && std::string_view("diufF").find(kind) != std::string_view::npos;
    std::string spec = "%" + flags_;
    if (*width != 0 && !has_commas) spec += std::to_string(std::abs(*width));
    if (*precision >= 0) spec += "." + std::to_string(*precision);
    std::optional<std::string> text = printed_value(spec + kind, take_value());
    if (!text || !has_commas) return text;
    return padded(with_commas(*std::move(text)), static_cast<std::size_t>(std::abs(*width)));
  }

 private:
  std::string_view take(std::string_view characters, std::size_t count_max) {
    const std::string_view taken =
        format_.substr(0, std::min(format_.find_first_not_of(characters), count_max));
    format_.remove_prefix(taken.size());
    return taken;
  }

  event::ValueView take_value() { return std::exchange(values_, values_.subspan(1)).front(); }

  // At most three digits, so that results stay small. 0 if there are none.
  std::optional<int> take_number() {
    constexpr std::int64_t kNumberMax = 999;
    if (is_extended_ && !take("*", 1).empty()) {
      const std::optional<std::int64_t> given =
          values_.empty() ? std::nullopt : whole_of(take_value());
      if (!given || *given < -kNumberMax || *given > kNumberMax) return std::nullopt;
      return static_cast<int>(*given);
    }
    int number = 0;
    for (const char digit : take("0123456789", 3)) number = (number * 10) + (digit - '0');
    return number;
  }

  std::string padded(std::string number, std::size_t width) const {
    const std::size_t missing = width - std::min(width, number.size());
    if (flags_.find('-') != std::string::npos) return number.append(missing, ' ');
    if (flags_.find('0') == std::string::npos) return number.insert(0, missing, ' ');
    return number.insert(number.find_first_not_of("-+ "), missing, '0');
  }

  std::string_view& format_;
  std::span<const event::ValueView>& values_;
  const bool is_extended_;
  std::string flags_;
};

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
                                   std::span<const event::ValueView> values, bool is_extended) {
  std::string text;
  while (!format.empty()) {
    const char c = format.front();
    format.remove_prefix(1);
    if (c != '%' || format.starts_with('%')) {
      text += c;
      if (c == '%') format.remove_prefix(1);
      continue;
    }
    const std::optional<std::string> part = PrintfConversion(format, values, is_extended).print();
    if (!part || !fits_as_value(text.size() + part->size())) return std::nullopt;
    text += *part;
  }
  return text;
}

}  // namespace lynxdb::query
