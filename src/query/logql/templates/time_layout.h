// Go's time layouts, which are written as the reference time: `2006-01-02T15:04:05Z07:00`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "data/event/time/time_zone.h"
#include "query/logql/templates/value.h"

namespace lynxdb::logql::templates {

// Times are within this many seconds of 1970.
inline constexpr std::int64_t kTimeSecondsMax = 1'000'000'000'000'000;

std::string format_time(std::string_view layout, const Time& time);

// A time without a zone of its own is in `zone`. The result may borrow the name of its zone from
// `text` or `zone_name`. Nullopt unless all of `text` fits the layout.
std::optional<Time> parse_time(std::string_view layout, std::string_view text,
                               const event::TimeZone& zone, std::string& zone_name);

}  // namespace lynxdb::logql::templates
