// What the formats of timestamps have in common: the parts of a date, the time of day behind it,
// and the way from both to a point in time.
#pragma once

#include <cstdint>

#include "data/event/time/civil.h"
#include "data/event/time/time_scan.h"
#include "data/event/time/time_zone.h"
#include "data/event/time/timestamp.h"

namespace lynxdb::event {

struct TimestampText {
  const char* begin;
  const char* end;
  const TimestampDefaults& defaults;
};

struct TimestampParts {
  CivilTime civil{};
  TimeZone zone;

  explicit TimestampParts(const TimestampText& text) : zone(text.defaults.zone) {}
};

inline const char* skip_blanks(const char* p, const char* end) {
  while (p != end && *p == ' ') ++p;
  return p;
}

// 1969..2263 in four digits.
const char* scan_year(const char* p, const char* end, std::int32_t& year);
// The same, or else two digits.
const char* scan_any_year(const char* p, const char* end, std::int32_t& year);
// One digit, or two.
const char* scan_day(const char* p, const char* end, std::int32_t& day);
// hh:mm:ss with the separator given, then a fraction.
const char* scan_clock(const char* p, const char* end, char separator, CivilTime& civil);

// The month that a word at `p` names, in English, German or French, whole or cut short as usual.
// Moves `p` behind it, and behind the full stop of `Jan.`; 0 when there is none.
std::int32_t take_month(const char*& p, const char* end);

// What may stand between a date and the time of its day: ` `, `, `, `T`, `:`, `@`, ` at `, ` - `.
// Returns where the time begins, null when there is none.
const char* skip_to_clock(const char* p, const char* end);

// A time of day as people set it: h:mm, hh:mm:ss, hh.mm.ss; with a fraction, AM or PM and a zone.
const char* scan_time_of_day(const char* p, const TimestampText& text, TimestampParts& parts);
// What may follow the seconds: AM or PM, and a zone.
const char* scan_time_end(const char* p, const TimestampText& text, TimestampParts& parts);

// The end of a format: null when `p` is, the text runs on, or the date is impossible.
const char* finish(const char* p, const TimestampText& text, const TimestampParts& parts,
                   std::int64_t& ns);
// The year that puts the time at most one day after the receipt, and least before it. Reaches back
// over leap years for 29 February.
const char* finish_without_year(const char* p, const TimestampText& text, TimestampParts parts,
                                std::int64_t& ns);

}  // namespace lynxdb::event
