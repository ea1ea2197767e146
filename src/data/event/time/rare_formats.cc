#include "data/event/time/rare_formats.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string_view>

#include "data/event/time/date_order.h"
#include "data/event/time/timestamp.h"
#include "data/event/time/timestamp_formats.h"
#include "data/event/time/zone_scan.h"
#include "data/event/url_finder.h"

namespace lynxdb::event {
namespace {

// `count` digits; -1 when there are fewer.
std::int32_t number_of_digits(const char* p, const char* end, std::ptrdiff_t count) {
  if (end - p < count) return -1;
  std::int32_t number = 0;
  for (std::ptrdiff_t i = 0; i < count; ++i) {
    if (!is_digit(p[i])) return -1;
    number = number * 10 + (p[i] - '0');
  }
  return number;
}

const char* scan_compact_date(const char* p, const char* end, CivilTime& civil) {
  if (number_of_digits(p, end, 8) < 0) return nullptr;
  if (scan_year(p, end, civil.year) == nullptr) return nullptr;
  civil.month = two_digits(p + 4);
  civil.day = two_digits(p + 6);
  return civil.month >= 1 && civil.month <= 12 && civil.day >= 1 && civil.day <= 31 ? p + 8
                                                                                    : nullptr;
}

// 103000.123, 103000123, or 1030.
const char* scan_compact_clock(const char* p, const char* end, CivilTime& civil) {
  if (number_of_digits(p, end, 4) < 0) return nullptr;
  civil.hour = two_digits(p);
  civil.minute = two_digits(p + 2);
  if (number_of_digits(p + 4, end, 2) < 0) return p + 4;
  civil.second = two_digits(p + 4);
  if (const std::int32_t ms = number_of_digits(p + 6, end, 3); ms >= 0) {
    civil.nanosecond = ms * 1'000'000;
    return p + 9;
  }
  return scan_optional_fraction(p + 6, end, civil.nanosecond);
}

// h:m:s:ms, none of them padded.
const char* scan_unpadded_clock(const char* p, const char* end, CivilTime& civil) {
  std::int32_t ms = 0;
  for (std::int32_t* part : {&civil.hour, &civil.minute, &civil.second, &ms}) {
    const char* begin = p;
    *part = 0;
    while (p != end && is_digit(*p) && p - begin < 3) *part = *part * 10 + (*p++ - '0');
    if (p == begin) return nullptr;
    if (part == &ms) break;
    if (p == end || *p != ':') return nullptr;
    ++p;
  }
  civil.nanosecond = ms * 1'000'000;
  return p;
}

std::string_view rest_of(const char* p, const char* end) {
  return {p, static_cast<std::size_t>(end - p)};
}

// Thu Jan 15 2026, 15 Jan 2026
const char* scan_named_date(const char* p, const char* end, CivilTime& civil) {
  const char* word_end = p;
  while (word_end != end && is_alpha(*word_end)) ++word_end;
  if (weekday_of_name({p, static_cast<std::size_t>(word_end - p)}) >= 0)
    p = skip_blanks(word_end, end);
  const bool has_day_first = p != end && is_digit(*p);
  if (has_day_first) p = skip_blanks(scan_day(p, end, civil.day), end);
  civil.month = take_month(p, end);
  if (civil.month == 0) return nullptr;
  p = skip_blanks(p, end);
  if (!has_day_first) {
    p = scan_day(p, end, civil.day);
    if (p == nullptr || p == end) return nullptr;
    p = skip_blanks(*p == ',' ? p + 1 : p, end);
  }
  return scan_year(p, end, civil.year);
}

const char* scan_iso_date(const char* p, const char* end, CivilTime& civil) {
  if (end - p < 10 || p[4] != '-' || p[7] != '-') return nullptr;
  civil.month = two_digits(p + 5);
  civil.day = two_digits(p + 8);
  return scan_year(p, end, civil.year) == nullptr ? nullptr : p + 10;
}

void count_undecided(const TimestampText& text) {
  if (text.defaults.undecided_dates != nullptr) ++*text.defaults.undecided_dates;
}

void set_date(const CivilDate& date, CivilTime& civil) {
  civil.year = date.year;
  civil.month = date.month;
  civil.day = date.day;
}

// The value behind `name`, without its quote; null when it is not there.
const char* value_after(std::string_view name, const char* p, const char* end) {
  const std::size_t at = rest_of(p, end).find(name);
  if (at == std::string_view::npos) return nullptr;
  p += at + name.size();
  return p != end && (*p == '"' || *p == '\'') ? p + 1 : p;
}

// `tz="-0700"`, `timezone="CET"` or `timezone=Europe/Berlin`, anywhere in the line.
void read_zone_pair(std::string_view line, TimeZone& zone) {
  for (std::size_t z = line.find('z'); z != std::string_view::npos; z = line.find('z', z + 1)) {
    for (const std::string_view key : {"tz=", "timezone=", "time_zone="}) {
      const std::size_t at = z - std::min(z, key.find('z'));
      if (!line.substr(at).starts_with(key)) continue;
      if (at > 0 && line[at - 1] != ' ' && line[at - 1] != ',') continue;
      if (is_in_url(line, line.substr(at))) return;
      std::string_view value = line.substr(at + key.size());
      if (value.starts_with('"') || value.starts_with('\'')) {
        value = value.substr(1, value.find(value.front(), 1) - 1);
      } else {
        value = value.substr(0, value.find_first_of(" ,\n"));
      }
      return read_zone(value, zone);
    }
  }
}

// <time="10:30:00.123-60" date="01-15-2026"; the minutes are those west of UTC.
const char* scan_cmtrace(const TimestampText& text, std::int64_t& ns, const char*& begin) {
  const char* end = text.end;
  TimestampParts parts(text);
  begin = value_after("<time=", text.begin, end);
  const char* after = begin == nullptr ? nullptr : scan_clock(begin, end, ':', parts.civil);
  const char* date_at = after == nullptr ? nullptr : value_after("date=", after, end);
  NumericDate date;
  const char* date_end = date_at == nullptr ? nullptr : scan_numeric_date(date_at, end, date);
  if (date_end == nullptr) return nullptr;
  const auto civil = civil_date_of(date, DateOrder::kMonthFirst, text.defaults.receipt_ns);
  if (!civil) return nullptr;
  set_date(*civil, parts.civil);
  if (after != end && (*after == '+' || *after == '-')) {
    std::int32_t minutes = 0;
    for (const char* digit = after + 1; digit != end && is_digit(*digit) && minutes < 1000; ++digit)
      minutes = minutes * 10 + (*digit - '0');
    parts.zone = TimeZone::of_offset((*after == '+' ? -minutes : minutes) * 60);
  }
  return finish(date_end, text, parts, ns);
}

// The receipt, else the end or the start of what a security event tells.
const char* scan_security_event(const TimestampText& text, std::int64_t& ns, const char*& begin) {
  for (const std::string_view name : {" rt=", "|rt=", " end=", "|end=", " start=", "|start="}) {
    begin = value_after(name, text.begin, text.end);
    if (begin == nullptr || begin == text.end) continue;
    if (!is_digit(*begin)) {
      if (const char* end = scan_month_first(begin, text, Hours::kAlso12, ns)) return end;
      continue;
    }
    std::int64_t number = 0;
    const auto [end, error] = std::from_chars(begin, text.end, number);
    const auto time = error == std::errc() ? timestamp_of_epoch(number) : std::nullopt;
    if (!time || !ends_word(end, text.end)) continue;
    ns = *time;
    return end;
  }
  return nullptr;
}

}  // namespace

const char* scan_numbers(const char* p, const TimestampText& text, DateForms forms,
                         std::int64_t& ns) {
  NumericDate date;
  p = scan_numeric_date(p, text.end, date);
  if (p == nullptr) return nullptr;
  TimestampParts parts(text);
  // Programs that put a dash before the time write the month first.
  const bool has_dash = date.separator == '/' && p != text.end && *p == '-';
  if (const char* clock = skip_to_clock(p, text.end)) {
    p = scan_time_of_day(clock, text, parts);
  } else if (forms == DateForms::kWithTime || !date.has_long_year) {
    return nullptr;
  }
  if (p == nullptr) return nullptr;
  const auto civil = civil_date_of(
      date, has_dash ? DateOrder::kMonthFirst : text.defaults.date_order, text.defaults.receipt_ns);
  if (!civil) return nullptr;
  set_date(*civil, parts.civil);
  const char* end = finish(p, text, parts, ns);
  if (end != nullptr && civil->is_undecided) count_undecided(text);
  return end;
}

const char* scan_year_first(const char* p, const TimestampText& text, DateForms forms,
                            std::int64_t& ns) {
  const char* end = text.end;
  TimestampParts parts(text);
  p = scan_year(p, end, parts.civil.year);
  if (p == nullptr || end - p < 4) return nullptr;
  const char separator = *p++;
  constexpr std::string_view kSeparators = "-/. :";
  if (kSeparators.find(separator) == std::string_view::npos) return nullptr;
  if (is_alpha(*p)) {
    parts.civil.month = take_month(p, end);
    if (parts.civil.month == 0) return nullptr;
  } else {
    if (separator == ' ') return nullptr;
    p = scan_day(p, end, parts.civil.month);
  }
  if (p == nullptr || p == end || *p != separator) return nullptr;
  p = scan_day(separator == ' ' ? skip_blanks(p, end) : p + 1, end, parts.civil.day);
  if (p == nullptr) return nullptr;
  if (const char* clock = skip_to_clock(p, end))
    return finish(scan_time_of_day(clock, text, parts), text, parts, ns);
  return forms == DateForms::kAlsoAlone ? finish(p, text, parts, ns) : nullptr;
}

const char* scan_compact(const char* p, const TimestampText& text, DateForms forms,
                         std::int64_t& ns) {
  const char* end = text.end;
  TimestampParts parts(text);
  p = scan_compact_date(p, end, parts.civil);
  if (p == nullptr) return nullptr;
  if (p == end || ends_word(p, end)) {
    const char* clock = skip_to_clock(p, end);
    if (clock == nullptr)
      return forms == DateForms::kAlsoAlone ? finish(p, text, parts, ns) : nullptr;
    const char* after = scan_time_of_day(clock, text, parts);
    if (after == nullptr && *p == '-') after = scan_unpadded_clock(clock, end, parts.civil);
    if (after == nullptr && number_of_digits(clock, end, 6) >= 0) {
      after = scan_compact_clock(clock, end, parts.civil);
      after = scan_time_end(after, text, parts);
    }
    return finish(after, text, parts, ns);
  }
  const bool has_letter = *p == 'T' || *p == 't' || *p == '_';
  if (!has_letter && number_of_digits(p, end, 6) < 0) return nullptr;
  const char* clock = has_letter ? p + 1 : p;
  const char* after = scan_compact_clock(clock, end, parts.civil);
  if (after == nullptr && has_letter) after = scan_clock(clock, end, ':', parts.civil);
  return after == nullptr ? nullptr : finish(scan_time_end(after, text, parts), text, parts, ns);
}

const char* scan_short_compact(const char* p, const TimestampText& text, std::int64_t& ns) {
  if (number_of_digits(p, text.end, 6) < 0 || text.end - p < 13 || p[6] != ' ') return nullptr;
  TimestampParts parts(text);
  parts.civil.year = year_of_two_digits(two_digits(p));
  parts.civil.month = two_digits(p + 2);
  parts.civil.day = two_digits(p + 4);
  const char* clock = skip_blanks(p + 6, text.end);
  const char* after_hour = scan_day(clock, text.end, parts.civil.hour);
  if (after_hour == nullptr || text.end - after_hour < 6 || after_hour[3] != ':') return nullptr;
  return finish(scan_time_of_day(clock, text, parts), text, parts, ns);
}

const char* scan_month_and_day(const char* p, const TimestampText& text, std::int64_t& ns) {
  if (text.end - p < 14 || (p[2] != '-' && p[2] != '/' && p[2] != '.')) return nullptr;
  const bool fits = p[5] == ' ' || (p[5] == '-' && p[2] == '/') || (p[5] == '|' && p[2] == '-');
  if (!fits) return nullptr;
  TimestampParts parts(text);
  parts.civil.month = two_digits(p);
  parts.civil.day = two_digits(p + 3);
  if (parts.civil.month > 12) std::swap(parts.civil.month, parts.civil.day);
  const char* after = scan_clock(p + 6, text.end, ':', parts.civil);
  return after == nullptr ? nullptr : finish_without_year(after, text, parts, ns);
}

const char* scan_time_first(const char* p, const TimestampText& text, std::int64_t& ns) {
  const char* end = text.end;
  TimestampParts parts(text);
  p = scan_clock(p, end, ':', parts.civil);
  if (p == nullptr) return nullptr;
  p = scan_time_end(p, text, parts);
  const char* date_at = skip_blanks(p != end && *p == ',' ? p + 1 : p, end);
  if (date_at == p || end - date_at < 8) return nullptr;

  NumericDate date;
  bool is_undecided = false;
  const char* after = scan_numeric_date(date_at, end, date);
  if (after != nullptr && date.has_long_year) {
    const auto civil = civil_date_of(date, text.defaults.date_order, text.defaults.receipt_ns);
    if (!civil) return nullptr;
    set_date(*civil, parts.civil);
    is_undecided = civil->is_undecided;
  } else if (is_digit(date_at[0]) && is_digit(date_at[2])) {
    after = scan_iso_date(date_at, end, parts.civil);
  } else {
    after = scan_named_date(date_at, end, parts.civil);
  }
  // Else the date belongs to the time behind it.
  if (after == nullptr || skip_to_clock(after, end) != nullptr) return nullptr;
  const char* finished = finish(after, text, parts, ns);
  if (finished != nullptr && is_undecided) count_undecided(text);
  return finished;
}

const char* scan_named_day(const char* p, const TimestampText& text, std::int64_t& ns) {
  const char* end = text.end;
  TimestampParts parts(text);
  const auto skip_separator = [end](const char* at) {
    const char* after = at;
    while (after != end && std::string_view(" -/.,").find(*after) != std::string_view::npos)
      ++after;
    return after == at ? nullptr : after;
  };
  const bool has_day_first = p != end && is_digit(*p);
  if (has_day_first) p = scan_day(p, end, parts.civil.day);
  if (has_day_first && p != nullptr) p = skip_separator(p);
  if (p == nullptr || p == end) return nullptr;
  parts.civil.month = take_month(p, end);
  if (parts.civil.month == 0) return nullptr;
  p = skip_separator(p);
  if (p != nullptr && !has_day_first) p = scan_day(p, end, parts.civil.day);
  if (p != nullptr && !has_day_first) p = skip_separator(p);
  if (p == nullptr) return nullptr;
  const char* after_year = scan_any_year(p, end, parts.civil.year);
  if (after_year == nullptr) return nullptr;
  if (rest_of(after_year, end).starts_with(" @ "))
    after_year = scan_time_of_day(after_year + 3, text, parts);
  return finish(after_year, text, parts, ns);
}

const char* scan_tai(const char* p, const TimestampText& text, std::int64_t& ns) {
  constexpr std::uint64_t kSecondsAt1970 = (std::uint64_t{1} << 62U) + 10;
  if (text.end - p < 25 || *p != '@') return nullptr;
  std::uint64_t seconds = 0;
  std::uint64_t nanoseconds = 0;
  const auto [seconds_end, seconds_error] = std::from_chars(p + 1, p + 17, seconds, 16);
  const auto [end, error] = std::from_chars(p + 17, p + 25, nanoseconds, 16);
  const bool fits = seconds_error == std::errc() && seconds_end == p + 17 && error == std::errc() &&
                    end == p + 25 && seconds >= kSecondsAt1970 && nanoseconds < kNsPerSecond &&
                    seconds - kSecondsAt1970 <= kEpochSecondsMax && ends_word(end, text.end);
  if (!fits) return nullptr;
  ns = static_cast<std::int64_t>((seconds - kSecondsAt1970) * kNsPerSecond + nanoseconds);
  return end;
}

const char* scan_after_pid(const char* p, const TimestampText& text, std::int64_t& ns) {
  constexpr std::ptrdiff_t kPidDigitsMax = 7;
  const char* begin = p;
  while (p != text.end && is_digit(*p) && p - begin <= kPidDigitsMax) ++p;
  if (p == begin || text.end - p < 16 || *p != ':' || p[9] != ':') return nullptr;
  TimestampParts parts(text);
  if (scan_compact_date(p + 1, text.end, parts.civil) == nullptr) return nullptr;
  if (number_of_digits(p + 10, text.end, 6) < 0) return nullptr;
  return finish(scan_compact_clock(p + 10, text.end, parts.civil), text, parts, ns);
}

const char* scan_time_pair(const char* p, const TimestampText& text, TimestampParts& parts) {
  const std::string_view rest = rest_of(p, text.end);
  if (!rest.starts_with(" time=") && !rest.starts_with(",time=") && !rest.starts_with("\" time="))
    return nullptr;
  const char* clock = value_after("time=", p, text.end);
  const char* after = scan_clock(clock, text.end, ':', parts.civil);
  if (after == nullptr) return nullptr;
  read_zone_pair(rest_of(text.begin, text.end), parts.zone);
  return after;
}

const char* find_marked_time(const TimestampText& text, std::int64_t& ns, const char*& begin) {
  const std::string_view line = rest_of(text.begin, text.end);
  if (line.starts_with("<![LOG[")) return scan_cmtrace(text, ns, begin);
  if (line.starts_with("CEF:")) return scan_security_event(text, ns, begin);
  if (!line.starts_with("<Event")) return nullptr;
  begin = value_after("SystemTime=", text.begin, text.end);
  return begin == nullptr ? nullptr : scan_iso(begin, text, DateForms::kWithTime, ns);
}

const char* find_slow_query_time(const TimestampText& text, std::int64_t& ns, const char*& begin) {
  constexpr std::string_view kTimeComment = "# Time: ";
  const std::string_view event = rest_of(text.begin, text.end);
  const std::string_view first_line = event.substr(0, event.find('\n'));
  const bool has_zone = first_line.find('T', kTimeComment.size()) != std::string_view::npos;
  if (!event.starts_with("# User@Host: ") && (!event.starts_with(kTimeComment) || has_zone))
    return nullptr;
  begin = value_after("\nSET timestamp=", text.begin, text.end);
  if (begin == nullptr) return nullptr;
  std::int64_t seconds = 0;
  const auto [end, error] = std::from_chars(begin, text.end, seconds);
  if (error != std::errc() || seconds < 0 || seconds > kEpochSecondsMax) return nullptr;
  std::int32_t fraction_ns = 0;
  const char* after = scan_optional_fraction(end, text.end, fraction_ns);
  ns = seconds * kNsPerSecond + fraction_ns;
  return after;
}

}  // namespace lynxdb::event
