// Formats of few programs, which are tried last. As in timestamp_formats.h.
#pragma once

#include <cstdint>

#include "data/event/time/timestamp_formats.h"

namespace lynxdb::event {

// 12/20/2026 10:30, 20.12.2026 10:30:00, 17/06/09 20:10:40, 1/15/2026, 10:30:00 AM: see
// date_order.h.
const char* scan_numbers(const char* p, const TimestampText& text, DateForms forms,
                         std::int64_t& ns);
// 2026/1/5 9:05:03, 2026.01.15-10.30.00:123, 2026 Jan 15 10:30:00, 2026:01:15-10:30:00
const char* scan_year_first(const char* p, const TimestampText& text, DateForms forms,
                            std::int64_t& ns);
// 20260115T103000Z, 20260115-10:30:00.123, 20260115103000
const char* scan_compact(const char* p, const TimestampText& text, DateForms forms,
                         std::int64_t& ns);
// 130322  9:05:03
const char* scan_short_compact(const char* p, const TimestampText& text, std::int64_t& ns);
// 01-15 10:30:00.123, 01/15-10:30:00.123456, 10.30 16:49:06: the month is first.
const char* scan_month_and_day(const char* p, const TimestampText& text, std::int64_t& ns);
// 10:30:00 15/01/2026, 10:30:00.123 CET Thu Jan 15 2026
const char* scan_time_first(const char* p, const TimestampText& text, std::int64_t& ns);
// 4-Mar-26, 4 March 2026, Mar 4, 2026, and Kibana's Mar 4, 2026 @ 10:30:00.123
const char* scan_named_day(const char* p, const TimestampText& text, std::int64_t& ns);
// @400000006786393c075bcd15 (TAI64N, of daemontools)
const char* scan_tai(const char* p, const TimestampText& text, std::int64_t& ns);
// 1234:20260115:103000.123
const char* scan_after_pid(const char* p, const TimestampText& text, std::int64_t& ns);

// ` time=10:30:00` behind the value of `date=`, with `tz="+0100"` further on.
const char* scan_time_pair(const char* p, const TimestampText& text, TimestampParts& parts);

// Times that stand far behind the beginning of a line, in lines that are known by it: events of
// Windows as XML, and the logs that CMTrace reads.
const char* find_marked_time(const TimestampText& text, std::int64_t& ns, const char*& begin);

// In MySQL's log of slow queries, `SET timestamp=1736848800;`: where the comment above has no time,
// or one without a zone.
const char* find_slow_query_time(const TimestampText& text, std::int64_t& ns, const char*& begin);

}  // namespace lynxdb::event
