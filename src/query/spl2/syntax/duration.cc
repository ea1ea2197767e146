#include "query/spl2/syntax/duration.h"

#include <charconv>

#include "platform/base/ascii.h"
#include "platform/base/duration_units.h"
#include "platform/base/text.h"
#include "platform/base/units.h"
#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::spl2 {
namespace {

std::optional<TimeSpan> parse_span_in(std::string_view text, base::DurationSyntax syntax) {
  if (const std::optional<std::int64_t> ns = base::parse_duration_ns(text)) {
    if (*ns == 0) return std::nullopt;
    return TimeSpan{.ns = *ns, .months = 0, .text = base::duration_text(*ns)};
  }
  // Ten thousand years: more would only overflow calendars.
  constexpr std::int32_t kMonthsMax = 120'000;
  std::int32_t count = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  if (error != std::errc{} || count <= 0) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  const base::DurationUnit* unit = base::duration_unit(base::trim_start(text, " "), syntax);
  if (unit == nullptr || count > kMonthsMax / unit->months) return std::nullopt;
  const std::int32_t months = count * unit->months;
  return TimeSpan{.ns = 0, .months = months, .text = std::to_string(months) + "mon"};
}

}  // namespace

std::optional<TimeSpan> parse_time_span(std::string_view text) {
  return parse_span_in(text, base::DurationSyntax::kSpan);
}

std::optional<TimeSpan> parse_written_span(std::string_view text) {
  if (std::optional<TimeSpan> span = parse_time_span(text)) return span;
  std::string plain = to_lower(text);
  // Buckets start at multiples of their unit anyway; weeks on Monday.
  for (const std::string_view snap : {"m@m", "h@h", "d@d", "mon@mon", "y@y", "w@w1"})
    if (plain.ends_with(snap)) plain.resize(plain.find('@'));
  if (!plain.empty() && base::is_alpha(plain.front())) plain.insert(0, "1");
  if (plain.empty() || !base::is_digit(plain.front())) return std::nullopt;
  if (plain.find(' ') != std::string::npos) return parse_time_span(plain);
  return parse_span_in(plain, base::DurationSyntax::kWrittenSpan);
}

}  // namespace lynxdb::spl2
