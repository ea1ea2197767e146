#include "data/event/time/timestamp_parts.h"

#include <algorithm>
#include <array>
#include <limits>
#include <optional>

#include "data/event/time/repeated_hour.h"
#include "data/event/time/zone_scan.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

struct MonthName {
  std::string_view name;
  std::int32_t month;
};

// Beside the English ones: programs that print dates in the language of their user.
constexpr std::array<MonthName, 32> kOtherMonths = {{
    {"sept", 9},    {"januar", 1},    {"jän", 1},       {"jänner", 1},   {"februar", 2},
    {"mrz", 3},     {"mär", 3},       {"märz", 3},      {"mai", 5},      {"juni", 6},
    {"juli", 7},    {"okt", 10},      {"oktober", 10},  {"dez", 12},     {"dezember", 12},
    {"janv", 1},    {"janvier", 1},   {"fév", 2},       {"févr", 2},     {"février", 2},
    {"mars", 3},    {"avr", 4},       {"avril", 4},     {"juin", 6},     {"juil", 7},
    {"juillet", 7}, {"août", 8},      {"septembre", 9}, {"octobre", 10}, {"novembre", 11},
    {"déc", 12},    {"décembre", 12},
}};

bool is_beyond_ascii(char c) { return static_cast<unsigned char>(c) >= 0x80; }
bool is_word_byte(char c) { return is_alpha(c) || is_beyond_ascii(c); }

std::int32_t month_of_three_letters(const char* p) {
  static constexpr std::array kCodes = {letters("jan"), letters("feb"), letters("mar"),
                                        letters("apr"), letters("may"), letters("jun"),
                                        letters("jul"), letters("aug"), letters("sep"),
                                        letters("oct"), letters("nov"), letters("dec")};
  const auto* const found = std::ranges::find(kCodes, letters({p, 3}));
  return found == kCodes.end() ? 0 : static_cast<std::int32_t>(found - kCodes.begin()) + 1;
}

std::int32_t month_of_other_name(std::string_view word) {
  for (const MonthName& other : kOtherMonths)
    if (base::equal_ignoring_case(word, other.name)) return other.month;
  return 0;
}

// A space before AM is often one that does not break.
const char* skip_space_before_meridiem(const char* p, const char* end) {
  if (p == end) return p;
  if (*p == ' ') return p + 1;
  const std::string_view rest(p, static_cast<std::size_t>(end - p));
  if (rest.starts_with("\xC2\xA0")) return p + 2;
  return rest.starts_with("\xE2\x80\xAF") ? p + 3 : p;
}

// AM, pm, a.m., p. m.; null when there is none.
const char* scan_meridiem(const char* p, const char* end, bool& is_pm) {
  p = skip_space_before_meridiem(p, end);
  if (end - p < 2 || ((*p | 0x20) != 'a' && (*p | 0x20) != 'p')) return nullptr;
  is_pm = (*p++ | 0x20) == 'p';
  const bool has_points = *p == '.';
  if (has_points) p = skip_space_before_meridiem(p + 1, end);
  if (p == end || (*p++ | 0x20) != 'm') return nullptr;
  if (has_points && p != end && *p == '.') ++p;
  const bool has_offset = end - p >= 5 && (*p == '+' || *p == '-') && two_digits(p + 1) >= 0 &&
                          (is_digit(p[3]) || p[3] == ':');
  return has_offset || ends_item(p, end) ? p : nullptr;
}

// Hours beyond 12 are right as they are; some programs print them with PM.
bool to_24_hours(bool is_pm, std::int32_t& hour) {
  if (hour > 12) return is_pm;
  hour = hour % 12 + (is_pm ? 12 : 0);
  return true;
}

}  // namespace

const char* scan_year(const char* p, const char* end, std::int32_t& year) {
  if (end - p < 4) return nullptr;
  const std::int32_t high = two_digits(p);
  const std::int32_t low = two_digits(p + 2);
  if (high < 0 || low < 0) return nullptr;
  year = high * 100 + low;
  return year >= 1969 && year <= 2263 ? p + 4 : nullptr;
}

const char* scan_any_year(const char* p, const char* end, std::int32_t& year) {
  if (const char* after = scan_year(p, end, year)) return after;
  if (end - p < 2 || two_digits(p) < 0) return nullptr;
  year = year_of_two_digits(two_digits(p));
  return p + 2;
}

const char* scan_day(const char* p, const char* end, std::int32_t& day) {
  if (p == end || !is_digit(*p)) return nullptr;
  day = *p - '0';
  if (end - p >= 2 && is_digit(p[1])) {
    day = day * 10 + (p[1] - '0');
    ++p;
  }
  return p + 1;
}

const char* scan_clock(const char* p, const char* end, char separator, CivilTime& civil) {
  if (end - p < 8 || p[2] != separator || p[5] != separator) return nullptr;
  civil.hour = two_digits(p);
  civil.minute = two_digits(p + 3);
  civil.second = two_digits(p + 6);
  if (civil.hour < 0 || civil.minute < 0 || civil.second < 0) return nullptr;
  return scan_optional_fraction(p + 8, end, civil.nanosecond);
}

std::int32_t take_month(const char*& p, const char* end) {
  // Asked of the first word of every line of text, which is seldom a month in any language.
  constexpr std::string_view kInitials = "adfjmnos";
  if (p == end || std::ranges::find(kInitials, *p | 0x20) == kInitials.end()) return 0;
  const char* after = p;
  while (after != end && is_alpha(*after)) ++after;
  if (after - p == 3 && after != end && !is_word_byte(*after) && *after != '.') {
    if (const std::int32_t month = month_of_three_letters(p); month != 0) {
      p = after;
      return month;
    }
  }
  std::int32_t month = month_of_name({p, static_cast<std::size_t>(after - p)});
  if (month == 0 || (after != end && is_word_byte(*after))) {
    while (after != end && is_word_byte(*after)) ++after;
    month = month_of_other_name({p, static_cast<std::size_t>(after - p)});
    if (month == 0) return 0;
  }
  p = after != end && *after == '.' ? after + 1 : after;
  return month;
}

const char* skip_to_clock(const char* p, const char* end) {
  constexpr std::ptrdiff_t kSpacesMax = 4;
  if (p == end) return nullptr;
  if (*p == 'T' || *p == 't' || *p == '_' || *p == '-' || *p == '@') {
    ++p;
  } else if (*p == ':') {
    ++p;
    if (p != end && *p == ':') ++p;  // Erlang.
  } else {
    const char* spaces = p + (*p == ',' || *p == ';' ? 1 : 0);
    const char* after = spaces;
    while (after != end && (*after == ' ' || *after == '\t')) ++after;
    if (after == p || after - spaces > kSpacesMax) return nullptr;
    p = after;
    if (end - p > 3 && p[0] == 'a' && p[1] == 't' && p[2] == ' ') p += 3;
    // 2026/01/15 - 10:30:00, as Go's gin writes it.
    if (end - p > 4 && p[0] == '-' && p[1] == ' ' && (p[3] == ':' || p[4] == ':')) p += 2;
  }
  return p != end && is_digit(*p) ? p : nullptr;
}

const char* scan_time_end(const char* p, const TimestampText& text, TimestampParts& parts) {
  // Mostly a bracket, a space and a word, or Z.
  const bool may_have_meridiem =
      text.end - p >= 2 &&
      (*p == ' ' ? (p[1] | 0x20) == 'a' || (p[1] | 0x20) == 'p'
                 : (*p | 0x20) == 'a' || (*p | 0x20) == 'p' || is_beyond_ascii(*p));
  if (may_have_meridiem) {
    bool is_pm = false;
    const char* after = scan_meridiem(p, text.end, is_pm);
    if (after != nullptr && to_24_hours(is_pm, parts.civil.hour)) p = after;
  }
  return scan_optional_zone(p, text.end, parts.zone);
}

const char* scan_time_of_day(const char* p, const TimestampText& text, TimestampParts& parts) {
  const char* end = text.end;
  CivilTime& civil = parts.civil;
  if (const char* after = scan_clock(p, end, ':', civil)) return scan_time_end(after, text, parts);
  const char* after = scan_day(p, end, civil.hour);
  if (after == nullptr || end - after < 3 || (*after != ':' && *after != '.' && *after != 'h'))
    return nullptr;
  const char separator = *after;
  civil.minute = two_digits(after + 1);
  if (civil.minute < 0) return nullptr;
  after += 3;
  civil.second = 0;
  // The French 10h30 has none.
  const bool has_seconds =
      separator != 'h' && end - after >= 3 && *after == separator && two_digits(after + 1) >= 0;
  if (has_seconds) {
    civil.second = two_digits(after + 1);
    after = scan_optional_fraction(after + 3, end, civil.nanosecond);
  } else if (separator == '.' ||
             (after != end && *after == ':' && end - after >= 2 && is_digit(after[1]))) {
    return nullptr;
  }
  return scan_time_end(after, text, parts);
}

const char* finish(const char* p, const TimestampText& text, const TimestampParts& parts,
                   std::int64_t& ns) {
  if (p == nullptr || !ends_word(p, text.end)) return nullptr;
  std::int64_t repeat_s = 0;
  const std::optional<std::int64_t> value = ns_of(parts.civil, parts.zone, &repeat_s);
  if (!value) return nullptr;
  ns = *value;
  if (repeat_s != 0) [[unlikely]] {
    const RepeatedTime time{.first_ns = ns, .second_ns = ns + repeat_s * kNsPerSecond};
    const TimestampDefaults& defaults = text.defaults;
    ns = defaults.order != nullptr ? defaults.order->choose(time)
                                   : time.written_at(defaults.receipt_ns);
  }
  return p;
}

const char* finish_without_year(const char* p, const TimestampText& text, TimestampParts parts,
                                std::int64_t& ns) {
  constexpr std::int32_t kYearsBackMax = 8;
  const std::int64_t receipt = text.defaults.receipt_ns;
  const std::int64_t latest = receipt > std::numeric_limits<std::int64_t>::max() - 2 * kNsPerDay
                                  ? receipt
                                  : receipt + kNsPerDay;
  const std::int32_t newest_year = civil_of(latest).year + 1;  // The zone may be a year ahead.
  for (std::int32_t back = 0; back <= kYearsBackMax + 1; ++back) {
    parts.civil.year = newest_year - back;
    std::int64_t candidate = 0;
    if (finish(p, text, parts, candidate) != nullptr && candidate <= latest) {
      ns = candidate;
      return p;
    }
  }
  return nullptr;
}

}  // namespace lynxdb::event
