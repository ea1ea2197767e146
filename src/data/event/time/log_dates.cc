#include "data/event/time/log_dates.h"

#include <algorithm>
#include <cstdlib>

#include "data/event/time/timestamp_parts.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

std::int64_t local_day(std::int64_t ns, const TimeZone& zone) {
  return days_of(ns + zone.offset_at(ns) * kNsPerSecond);
}

std::int64_t moved_by_days(std::int64_t ns, std::int64_t days, const TimeZone& zone) {
  const std::int64_t local_s = ns / kNsPerSecond + zone.offset_at(ns) + days * kSecondsPerDay;
  return zone.utc_of_local(local_s) * kNsPerSecond + ns % kNsPerSecond;
}

}  // namespace

std::optional<SaidDay> day_in_name(std::string_view path) {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  const char* const end = name.data() + name.size();
  for (const char* p = name.data(); end - p >= 8; ++p) {
    std::int32_t year = 0;
    if ((p != name.data() && is_digit(p[-1])) || scan_year(p, end, year) == nullptr) continue;
    const bool has_separators = !is_digit(p[4]) && end - p >= 10 && p[7] == p[4];
    const char* month_at = has_separators ? p + 5 : p + 4;
    const char* day_at = has_separators ? p + 8 : p + 6;
    const std::int32_t month = two_digits(month_at);
    const std::int32_t day = two_digits(day_at);
    const bool ends = day_at + 2 == end || !is_digit(day_at[2]);
    if (ends && month >= 1 && month <= 12 && day >= 1 && day <= days_in_month(year, month))
      return SaidDay{.day = days_from_civil(year, month, day)};
  }
  return std::nullopt;
}

std::optional<SaidDay> day_in_head(std::string_view sample, TimestampDefaults defaults) {
  constexpr std::int64_t kApartMax = 60 * kNsPerSecond;
  std::optional<std::int64_t> dated_ns;
  while (!sample.empty()) {
    const std::string_view line = base::take_until(sample, '\n');
    defaults.clock_before_ns = dated_ns.value_or(defaults.receipt_ns);
    const std::optional<FoundTimestamp> clock = clock_at_start(line, defaults);
    defaults.clock_before_ns = 0;
    if (!clock) {
      if (const auto dated = find_timestamp(line, defaults)) dated_ns = dated->ns;
      continue;
    }
    if (!dated_ns) break;
    const std::int64_t days = floor_to(clock->ns - *dated_ns + kApartMax, kNsPerDay);
    const std::int64_t clock_ns = clock->ns - days;
    if (clock_ns - *dated_ns > kApartMax) break;
    return SaidDay{.day = local_day(clock_ns, defaults.zone), .is_first = true};
  }
  return std::nullopt;
}

std::int64_t dated_start(const ClockSpan& span, std::int64_t written_ns, const TimeZone& zone,
                         const std::optional<SaidDay>& said) {
  constexpr std::int64_t kQuarterHour = 900 * kNsPerSecond;
  constexpr std::int64_t kZoneMax = 56 * kQuarterHour;
  constexpr std::int64_t kDelayMax = 2 * kNsPerSecond;  // Between taking the time and writing it.
  std::int64_t days = floor_to(written_ns - span.last_ns, kNsPerDay) / kNsPerDay;
  const std::int64_t ahead = span.last_ns + (days + 1) * kNsPerDay - written_ns;
  const std::int64_t delay = kQuarterHour - ahead % kQuarterHour;
  if (ahead <= kZoneMax && delay < kQuarterHour && delay <= kDelayMax) ++days;
  if (said) {
    const std::int64_t first_off = local_day(span.first_ns, zone) + days - said->day;
    const std::int64_t last_off = local_day(span.last_ns, zone) + days - said->day;
    const bool fits =
        said->is_first ? first_off == 0 : std::min(std::abs(first_off), std::abs(last_off)) <= 1;
    if (!fits) days -= first_off;
  }
  // Archives may say that all was written in 1970.
  days = std::max(days, 1 - local_day(span.first_ns, zone));
  return moved_by_days(span.first_ns, days, zone);
}

}  // namespace lynxdb::event
