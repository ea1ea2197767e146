// The start of a text line repeats the time and the level, which have columns of their own. The
// page does the same in web/src/search/events/prefix.ts.
#pragma once

#include <string>
#include <string_view>

namespace lynxdb::cli {

// A time is dropped only if it is the event's own, which the two digits of `seconds` show in any
// zone. Never gives an empty text for a line that is not.
std::string without_line_prefix(std::string_view line, std::string_view seconds, bool has_level);

}  // namespace lynxdb::cli
