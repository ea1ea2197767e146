// The single formats behind timestamp.h. Each reads a timestamp at `p` and returns where it ends,
// or null when it does not fit there. Nothing beyond `end` is read.
#pragma once

#include <cstdint>

#include "data/event/time/timestamp_parts.h"

namespace lynxdb::event {

// Whether a date alone will do: only where the whole text must be a timestamp.
enum class DateForms : std::uint8_t { kWithTime, kAlsoAlone };

// 2026-01-15T10:30:00Z, 2026-01-15 10:30, 2026/01/15 10:30:00 CET
const char* scan_iso(const char* p, const TimestampText& text, DateForms forms, std::int64_t& ns);
// 2005-06-03-15.42.50.675872, with the minutes east of UTC behind it: -300.
const char* scan_dashed(const char* p, const TimestampText& text, std::int64_t& ns);
// Jan  2 15:04:05, with a year after the day or after the time. In a syslog header it has 24 hours,
// and then a host: "pm".
enum class Hours : std::uint8_t { k24, kAlso12 };
const char* scan_month_first(const char* p, const TimestampText& text, Hours hours,
                             std::int64_t& ns);
// 15/Jan/2026:10:30:00 +0000, 14 Feb 2026 14:52:01.234, 15-JAN-26 10.30.00 AM, 14 Nov 07:01:22
const char* scan_day_first(const char* p, const TimestampText& text, std::int64_t& ns);
// Sun Dec 04 04:47:44 2005; Mon, 02 Jan 2006 15:04:05 GMT; Monday, 02-Jan-06 15:04:05 GMT
const char* scan_weekday_first(const char* p, const TimestampText& text, std::int64_t& ns);
// 081109 203615
const char* scan_packed(const char* p, const TimestampText& text, std::int64_t& ns);
// E0102 15:04:05.678, E20260102 15:04:05.678
const char* scan_klog(const char* p, const TimestampText& text, std::int64_t& ns);

}  // namespace lynxdb::event
