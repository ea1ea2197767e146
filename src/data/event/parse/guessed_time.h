// Tells the time that a text line states for itself from a date that it only mentions.
#pragma once

#include <string_view>

#include "data/event/time/timestamp.h"

namespace lynxdb::event {

// False if `time` is where loggers put theirs: in the line's header, or after a key such as
// `time=`. Too slow for every line; ask only about times outside the retention.
bool is_guessed_time(std::string_view text, const FoundTimestamp& time,
                     const TimestampDefaults& defaults);

}  // namespace lynxdb::event
