#include "platform/retention/period.h"

#include <algorithm>
#include <charconv>
#include <initializer_list>
#include <optional>

#include "platform/base/units.h"

namespace lynxdb::retention {
namespace {

void skip_spaces(std::string_view& text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
}

// Consumes a number with one of `units`, or nothing.
std::optional<std::int64_t> take_count(std::string_view& text,
                                       std::initializer_list<std::string_view> units) {
  std::string_view rest = text;
  skip_spaces(rest);
  std::uint32_t count = 0;
  const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), count);
  if (error != std::errc{}) return std::nullopt;
  rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
  skip_spaces(rest);
  const std::string_view unit = rest.substr(0, rest.find_first_of("0123456789 "));
  if (std::ranges::find(units, unit) == units.end()) return std::nullopt;
  text = rest.substr(unit.size());
  skip_spaces(text);
  return count;
}

std::optional<std::int64_t> take_years(std::string_view& text) {
  return take_count(text, {"y", "yr", "yrs", "year", "years"});
}

}  // namespace

Result<std::chrono::seconds> parse_period(std::string_view text) {
  using std::chrono::seconds;
  const Error invalid{ErrorCode::kInvalidArgument,
                      "invalid retention period '" + std::string(text) + "'",
                      "use, for example, 12h, 30d, 6mon or 1y, or 0 to keep events forever"};
  const auto years = take_years(text);
  const auto months = take_count(text, {"mo", "mon", "month", "months"});
  seconds period((years.value_or(0) * 365 + months.value_or(0) * 31) * 86'400);
  if (!text.empty() || (!years && !months)) {
    const auto rest = base::parse_duration_setting(text);
    if (!rest) return invalid;
    period += std::chrono::ceil<seconds>(*rest);
  }
  if (period > std::chrono::floor<seconds>(std::chrono::nanoseconds::max())) return invalid;
  return period;
}

std::string period_text(std::chrono::seconds period) {
  const auto seconds = period.count();
  if (seconds == 0) return "0";
  if (seconds % 86'400 == 0) return std::to_string(seconds / 86'400) + "d";
  return seconds % 3'600 == 0 ? std::to_string(seconds / 3'600) + "h"
                              : std::to_string(seconds) + "s";
}

std::string period_warning(std::string_view text) {
  take_years(text);
  const std::int64_t minutes = take_count(text, {"m"}).value_or(0);
  if (minutes == 0 || !text.empty()) return {};
  const std::string count = std::to_string(minutes);
  return count + "m means " + count + (minutes == 1 ? " minute" : " minutes") + "; write " + count +
         "mon for months, or " + count + "min to silence this warning";
}

}  // namespace lynxdb::retention
