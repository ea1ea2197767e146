#include "platform/retention/period.h"

#include <charconv>
#include <optional>

#include "platform/base/duration_units.h"
#include "platform/base/text.h"
#include "platform/base/units.h"

namespace lynxdb::retention {
namespace {

// Consumes a number with a unit that `is_wanted`, or nothing.
template <typename IsWanted>
std::optional<std::int64_t> take_count(std::string_view& text, IsWanted is_wanted) {
  std::string_view rest = base::trim_start(text, " ");
  std::uint32_t count = 0;
  const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), count);
  if (error != std::errc{}) return std::nullopt;
  rest = base::trim_start(rest.substr(static_cast<std::size_t>(end - rest.data())), " ");
  const std::string_view unit = rest.substr(0, rest.find_first_of("0123456789 "));
  if (!is_wanted(unit)) return std::nullopt;
  text = base::trim_start(rest.substr(unit.size()), " ");
  return count;
}

// The same for a unit of that many months.
std::optional<std::int64_t> take_calendar_count(std::string_view& text, std::int32_t months) {
  return take_count(text, [months](std::string_view name) {
    const base::DurationUnit* unit = base::duration_unit(name, base::DurationSyntax::kPeriod);
    return unit != nullptr && unit->months == months;
  });
}

}  // namespace

Result<std::chrono::seconds> parse_period(std::string_view text) {
  using std::chrono::seconds;
  const Error invalid{ErrorCode::kInvalidArgument,
                      "invalid retention period '" + std::string(text) + "'",
                      "use, for example, 12h, 30d, 6mon or 1y, or 0 to keep events forever"};
  const auto years = take_calendar_count(text, 12);
  const auto months = take_calendar_count(text, 1);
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
  take_calendar_count(text, 12);
  const std::int64_t minutes =
      take_count(text, [](std::string_view unit) { return unit == "m"; }).value_or(0);
  if (minutes == 0 || !text.empty()) return {};
  const std::string count = std::to_string(minutes);
  return count + "m means " + count + (minutes == 1 ? " minute" : " minutes") + "; write " + count +
         "mon for months, or " + count + "min to silence this warning";
}

}  // namespace lynxdb::retention
