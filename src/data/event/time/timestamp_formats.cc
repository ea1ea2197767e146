#include "data/event/time/timestamp_formats.h"

#include "data/event/time/rare_formats.h"
#include "data/event/time/zone_scan.h"

namespace lynxdb::event {

const char* scan_iso(const char* p, const TimestampText& text, DateForms forms, std::int64_t& ns) {
  const char* end = text.end;
  if (end - p < 10 || (p[4] != '-' && p[4] != '/') || p[7] != p[4]) return nullptr;
  TimestampParts parts(text);
  if (scan_year(p, end, parts.civil.year) == nullptr) return nullptr;
  parts.civil.month = two_digits(p + 5);
  parts.civil.day = two_digits(p + 8);
  p += 10;
  if (end - p >= 9 && (*p == 'T' || *p == ' ')) {
    if (const char* after = scan_clock(p + 1, end, ':', parts.civil))
      return finish(scan_time_end(after, text, parts), text, parts, ns);
  }
  if (const char* clock = skip_to_clock(p, end))
    return finish(scan_time_of_day(clock, text, parts), text, parts, ns);
  if (const char* after = scan_time_pair(p, text, parts)) return finish(after, text, parts, ns);
  return forms == DateForms::kAlsoAlone ? finish(p, text, parts, ns) : nullptr;
}

const char* scan_dashed(const char* p, const TimestampText& text, std::int64_t& ns) {
  if (text.end - p < 19 || p[4] != '-' || p[7] != '-' || p[10] != '-') return nullptr;
  TimestampParts parts(text);
  if (scan_year(p, text.end, parts.civil.year) == nullptr) return nullptr;
  parts.civil.month = two_digits(p + 5);
  parts.civil.day = two_digits(p + 8);
  const char* after = scan_clock(p + 11, text.end, '.', parts.civil);
  if (after == nullptr) return nullptr;
  const bool has_minutes_east = text.end - after >= 4 && (*after == '+' || *after == '-') &&
                                is_digit(after[1]) && two_digits(after + 2) >= 0 &&
                                ends_word(after + 4, text.end);
  if (has_minutes_east) {
    const std::int32_t minutes = (after[1] - '0') * 100 + two_digits(after + 2);
    parts.zone = TimeZone::of_offset((*after == '-' ? -minutes : minutes) * 60);
    after += 4;
  }
  return finish(after, text, parts, ns);
}

const char* scan_month_first(const char* p, const TimestampText& text, Hours hours,
                             std::int64_t& ns) {
  const char* end = text.end;
  TimestampParts parts(text);
  parts.civil.month = take_month(p, end);
  if (parts.civil.month == 0 || p == end || (*p != ' ' && *p != '/' && *p != '-')) return nullptr;
  const char separator = *p;
  p = scan_day(separator == ' ' ? skip_blanks(p, end) : p + 1, end, parts.civil.day);
  if (p == nullptr || p == end) return nullptr;
  if (*p == separator || *p == ',') {
    const char* year_at = skip_blanks(*p == ' ' ? p : p + 1, end);
    const char* after_year = scan_year(year_at, end, parts.civil.year);
    // Apr-16-26 21:05:29. Before a colon, the two digits are the hour.
    if (after_year == nullptr && separator != ' ' && *p == separator && end - year_at > 2 &&
        two_digits(year_at) >= 0 && year_at[2] != ':') {
      parts.civil.year = year_of_two_digits(two_digits(year_at));
      after_year = year_at + 2;
    }
    const char* clock = after_year == nullptr ? nullptr : skip_to_clock(after_year, end);
    if (clock != nullptr) return finish(scan_time_of_day(clock, text, parts), text, parts, ns);
  }

  const char* clock = skip_blanks(*p == ',' ? p + 1 : p, end);
  if (clock == p) return nullptr;
  const char* after = scan_clock(clock, end, ':', parts.civil);
  if (after == nullptr) return nullptr;
  after = hours == Hours::k24 ? scan_optional_zone(after, end, parts.zone)
                              : scan_time_end(after, text, parts);
  // `date` prints the zone before the year.
  const char* before_year = hours == Hours::k24 ? after : skip_unknown_zone(after, end);
  if (before_year != end && *before_year == ' ') {
    const char* after_year = scan_year(before_year + 1, end, parts.civil.year);
    if (after_year != nullptr && ends_word(after_year, end)) {
      if (before_year != after && text.defaults.unknown_zones != nullptr)
        ++*text.defaults.unknown_zones;
      return finish(scan_time_end(after_year, text, parts), text, parts, ns);
    }
  }
  return finish_without_year(after, text, parts, ns);
}

const char* scan_day_first(const char* p, const TimestampText& text, std::int64_t& ns) {
  const char* end = text.end;
  TimestampParts parts(text);
  p = scan_day(p, end, parts.civil.day);
  if (p == nullptr || p == end) return nullptr;
  if (*p == '.' && end - p > 1 && p[1] == ' ') ++p;  // 15. Jan
  const bool has_separator = *p == '/' || *p == ' ' || *p == '-';
  const char separator = has_separator ? *p++ : '\0';
  parts.civil.month = take_month(p, end);
  if (parts.civil.month == 0 || p == end) return nullptr;
  if (has_separator && *p++ != separator) return nullptr;

  if (separator == ' ') {
    if (const char* after = scan_clock(p, end, ':', parts.civil)) {
      after = scan_time_end(after, text, parts);
      const char* after_year =
          after != end && *after == ' ' ? scan_year(after + 1, end, parts.civil.year) : nullptr;
      return after_year != nullptr && ends_word(after_year, end)
                 ? finish(after_year, text, parts, ns)
                 : finish_without_year(after, text, parts, ns);
    }
  }
  const char* after_year = scan_any_year(p, end, parts.civil.year);
  if (after_year == nullptr) return nullptr;
  const char* clock = skip_to_clock(after_year, end);
  const char* after = clock == nullptr ? nullptr : scan_time_of_day(clock, text, parts);
  return finish(after, text, parts, ns);
}

const char* scan_weekday_first(const char* p, const TimestampText& text, std::int64_t& ns) {
  const char* after = p;
  while (after != text.end && is_alpha(*after)) ++after;
  if (weekday_of_name({p, static_cast<std::size_t>(after - p)}) < 0) return nullptr;
  p = after;
  if (p != text.end && *p == ',') ++p;
  const char* date_at = skip_blanks(p, text.end);
  if (date_at == p || date_at == text.end) return nullptr;
  if (!is_digit(*date_at)) return scan_month_first(date_at, text, Hours::kAlso12, ns);
  if (const char* end = scan_day_first(date_at, text, ns)) return end;
  if (const char* end = scan_iso(date_at, text, DateForms::kWithTime, ns)) return end;
  return scan_numbers(date_at, text, DateForms::kWithTime, ns);
}

const char* scan_packed(const char* p, const TimestampText& text, std::int64_t& ns) {
  if (text.end - p < 13 || p[6] != ' ') return nullptr;
  TimestampParts parts(text);
  const std::int32_t year = two_digits(p);
  if (year < 0) return nullptr;
  parts.civil.year = year_of_two_digits(year);
  parts.civil.month = two_digits(p + 2);
  parts.civil.day = two_digits(p + 4);
  parts.civil.hour = two_digits(p + 7);
  parts.civil.minute = two_digits(p + 9);
  parts.civil.second = two_digits(p + 11);
  return finish(p + 13, text, parts, ns);
}

const char* scan_klog(const char* p, const TimestampText& text, std::int64_t& ns) {
  if (text.end - p < 16 || (*p != 'I' && *p != 'W' && *p != 'E' && *p != 'F')) return nullptr;
  TimestampParts parts(text);
  const bool has_year = is_digit(p[5]);
  const char* date = has_year ? p + 5 : p + 1;
  if (has_year && scan_year(p + 1, text.end, parts.civil.year) == nullptr) return nullptr;
  parts.civil.month = two_digits(date);
  parts.civil.day = two_digits(date + 2);
  if (date[4] != ' ') return nullptr;
  const char* after = scan_clock(date + 5, text.end, ':', parts.civil);
  if (after == nullptr) return nullptr;
  return has_year ? finish(after, text, parts, ns) : finish_without_year(after, text, parts, ns);
}

}  // namespace lynxdb::event
