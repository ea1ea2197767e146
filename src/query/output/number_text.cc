#include "query/output/number_text.h"

#include <fmt/format.h>
#include <algorithm>
#include <cmath>

#include "platform/base/numbers.h"

namespace lynxdb::output {

std::string with_thousands_separators(std::string_view number) {
  if (number.find('e') != std::string_view::npos) return std::string(number);
  const std::size_t sign = number.starts_with('-') ? 1 : 0;
  const std::size_t point = std::min(number.find('.'), number.size());
  std::string out(number.substr(0, sign));
  for (std::size_t i = sign; i < point; ++i) {
    if (i > sign && (point - i) % 3 == 0) out += ',';
    out += number[i];
  }
  out += number.substr(point);
  return out;
}

std::string with_thousands_separators(std::uint64_t number) {
  return with_thousands_separators(std::to_string(number));
}

std::string rounded_number(std::string_view number) {
  constexpr double kNoFraction = 1e15;  // From here on a float is whole.
  double value = 0;
  if (!base::read_number(number, value) || !std::isfinite(value) || std::abs(value) >= kNoFraction)
    return std::string(number);
  if (std::abs(value) < 1) return fmt::format("{:.3g}", value);
  std::string text = fmt::format("{:.3f}", value);
  text.resize(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return text;
}

bool has_long_fraction(std::string_view number) {
  constexpr std::size_t kWritten = 6;  // Microseconds, degrees of a map.
  const std::size_t point = number.find('.');
  if (point == std::string_view::npos) return false;
  // People seldom write or round to more; a division leaves 15 to 17.
  constexpr std::ptrdiff_t kWrittenDigits = 11;
  number = number.substr(0, number.find('e'));
  const std::size_t first = std::min(number.find_first_of("123456789"), number.size());
  return number.size() - point - 1 > kWritten &&
         std::ranges::count_if(number.substr(first), [](char c) { return c != '.'; }) >
             kWrittenDigits;
}

std::string duration_text(std::chrono::nanoseconds duration) {
  const double ms = static_cast<double>(duration.count()) / 1e6;
  if (ms < 9.95) return fmt::format("{:.1f}ms", ms);
  if (ms < 999.5) return fmt::format("{:.0f}ms", ms);
  if (ms < 59'995) return fmt::format("{:.2f}s", ms / 1000);
  const auto seconds = static_cast<std::uint64_t>(std::llround(ms / 1000));
  return fmt::format("{}m{:02}s", seconds / 60, seconds % 60);
}

std::string counted(std::uint64_t count, std::string_view noun) {
  return with_thousands_separators(count) + " " + std::string(noun) + (count == 1 ? "" : "s");
}

}  // namespace lynxdb::output
