#include "query/spl2/syntax/duration.h"

#include <charconv>

#include "platform/base/ascii.h"
#include "platform/base/units.h"
#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::spl2 {
namespace {

// "3mon", "1 month"; nullopt for everything else.
std::optional<std::int32_t> parse_months(std::string_view text) {
  // Ten thousand years: more would only overflow calendars.
  constexpr std::int32_t kMonthsMax = 120'000;
  std::int32_t count = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  if (error != std::errc{} || count <= 0 || count > kMonthsMax) return std::nullopt;
  std::string_view unit = text.substr(static_cast<std::size_t>(end - text.data()));
  while (unit.starts_with(' ')) unit.remove_prefix(1);
  if (unit != "mon" && unit != "month" && unit != "months") return std::nullopt;
  return count;
}

}  // namespace

std::optional<TimeSpan> parse_time_span(std::string_view text) {
  if (const std::optional<std::int64_t> ns = base::parse_duration_ns(text)) {
    if (*ns == 0) return std::nullopt;
    return TimeSpan{.ns = *ns, .months = 0, .text = base::duration_text(*ns)};
  }
  const std::optional<std::int32_t> months = parse_months(text);
  if (!months) return std::nullopt;
  return TimeSpan{.ns = 0, .months = *months, .text = std::to_string(*months) + "mon"};
}

std::optional<TimeSpan> parse_written_span(std::string_view text) {
  if (std::optional<TimeSpan> span = parse_time_span(text)) return span;
  std::string plain = to_lower(text);
  // Buckets start at multiples of their unit anyway; weeks on Monday.
  for (const std::string_view snap : {"m@m", "h@h", "d@d", "mon@mon", "y@y", "w@w1"})
    if (plain.ends_with(snap)) plain.resize(plain.find('@'));
  if (!plain.empty() && base::is_alpha(plain.front())) plain.insert(0, "1");
  const std::size_t digits = plain.find_first_not_of("0123456789");
  if (digits == std::string::npos || digits == 0) return std::nullopt;
  const std::string unit = plain.substr(digits);
  const bool is_quarter = unit == "q" || unit == "qtr" || unit == "quarter";
  if (!is_quarter && unit != "y" && unit != "yr" && unit != "year") return parse_time_span(plain);
  const std::optional<std::int32_t> count = parse_months(plain.substr(0, digits) + "mon");
  if (!count) return std::nullopt;
  return parse_time_span(std::to_string(*count * (is_quarter ? 3 : 12)) + "mon");
}

}  // namespace lynxdb::spl2
