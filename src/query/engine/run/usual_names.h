// What other tools call the fields of a log, for advice about a name that no event has.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace lynxdb::query {

// For those who ask plain text for a `message`. Grouping by _raw would count timestamps.
inline constexpr std::string_view kRawTextAdvice =
    "_raw is the whole line, with its time; to count messages, use | patterns in place of top or "
    "stats";

inline constexpr std::string_view kRexAdviceStart = "if the text has";

// The one of `known`, or else the built-in field, that means what `name` usually does; or "".
std::string usual_name_for(std::string_view name, std::span<const std::string_view> known);

// The expression that gives one of Splunk's date_hour, date_wday and so on; or "".
std::string_view date_part_expression(std::string_view name);

}  // namespace lynxdb::query
