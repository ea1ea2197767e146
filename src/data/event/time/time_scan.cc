#include "data/event/time/time_scan.h"

namespace lynxdb::event {
namespace {

bool starts_with_name(const char* p, const char* end, const char (&name)[4]) {
  return end - p >= 3 && (p[0] | 0x20) == name[0] && (p[1] | 0x20) == name[1] &&
         (p[2] | 0x20) == name[2];
}

}  // namespace

const char* scan_zone_offset(const char* p, const char* end, std::int32_t& offset_s) {
  if (p == end) return nullptr;
  if ((*p | 0x20) == 'z') {
    offset_s = 0;
    return ends_word(p + 1, end) ? p + 1 : nullptr;
  }
  if ((*p != '+' && *p != '-') || end - p < 3) return nullptr;
  const std::int32_t hours = two_digits(p + 1);
  if (hours < 0 || hours > 23) return nullptr;
  const char* after = p + 3;
  std::int32_t minutes = 0;
  const char* minutes_at = after != end && *after == ':' ? after + 1 : after;
  if (end - minutes_at >= 2 && two_digits(minutes_at) >= 0) {
    minutes = two_digits(minutes_at);
    after = minutes_at + 2;
  }
  if (minutes > 59 || !ends_word(after, end)) return nullptr;
  // In "10:30:00-11:30:00" it is the end of a range.
  if (end - after >= 2 && *after == ':' && is_digit(after[1])) return nullptr;
  offset_s = (*p == '-' ? -1 : 1) * (hours * 3600 + minutes * 60);
  return after;
}

const char* scan_zone_name(const char* p, const char* end) {
  if (starts_with_name(p, end, "utc") || starts_with_name(p, end, "gmt")) {
    return ends_word(p + 3, end) ? p + 3 : nullptr;
  }
  return p != end && (*p | 0x20) == 'z' && ends_word(p + 1, end) ? p + 1 : nullptr;
}

const char* scan_optional_fraction(const char* p, const char* end, std::int32_t& nanosecond) {
  if (end - p < 2 || !is_digit(p[1])) return p;
  if (*p == ':') {
    const bool is_ms =
        end - p >= 4 && is_digit(p[2]) && is_digit(p[3]) && (end - p == 4 || !is_digit(p[4]));
    if (!is_ms) return p;
  } else if (*p != '.' && *p != ',') {
    return p;
  }
  std::int32_t value = 0;
  int digits = 0;
  for (++p; p != end && is_digit(*p); ++p) {
    if (digits == 9) continue;
    value = value * 10 + (*p - '0');
    ++digits;
  }
  for (; digits < 9; ++digits) value *= 10;
  nanosecond = value;
  return p;
}

}  // namespace lynxdb::event
