// Logs whose lines begin with a time of day and no date: `12:34:56.789 [main] INFO started`. The
// date is that of the line before, and the next one where the clock falls back.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "data/event/time/timestamp.h"

namespace lynxdb::event {

// Whether the lines of an input are such. `sample`: its beginning.
bool has_clocks_alone(std::string_view sample);

// Where the time stands that begins a line: behind a bracket, a level, a terminal's colours.
std::size_t clock_place(std::string_view line);

// The time of day there. TimestampDefaults::clock_before_ns gives its date.
std::optional<FoundTimestamp> clock_at_start(std::string_view line,
                                             const TimestampDefaults& defaults);

// The times of the first and the last of `lines` that have one; nullopt when none has.
struct ClockSpan {
  std::int64_t first_ns = 0;
  std::int64_t last_ns = 0;
};
std::optional<ClockSpan> clocks_of(std::string_view lines, TimestampDefaults defaults);

}  // namespace lynxdb::event
