// Which day it was, for logs whose lines have a time of day and no date.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "data/event/time/clock_lines.h"
#include "data/event/time/timestamp.h"

namespace lynxdb::event {

// What a log says about its date elsewhere, in days since 1970.
struct SaidDay {
  std::int64_t day = 0;
  bool is_first = false;  // Its first time is of that day; else one of its times, about.
};
// `app.2026-11-14.log`
std::optional<SaidDay> day_in_name(std::string_view path);
// A line before the first clock that has the same time with a date: `Log opened Sat Nov 14 ...`.
std::optional<SaidDay> day_in_head(std::string_view sample, TimestampDefaults defaults);

// The first time of a log that was written at `written_ns`. `span` is right but for the date: the
// last time is the newest one before that. Where it lies ahead by full quarters of an hour, the
// log is of a zone further east, and of that day. Files that were copied are newer than their
// lines: what is said about the date is better.
std::int64_t dated_start(const ClockSpan& span, std::int64_t written_ns, const TimeZone& zone,
                         const std::optional<SaidDay>& said = {});

}  // namespace lynxdb::event
