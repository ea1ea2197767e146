// What other tools call the fields of a log, for advice about a name that no event has.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace lynxdb::query {

// The one of `known`, or else the built-in field, that means what `name` usually does; or "".
std::string usual_name_for(std::string_view name, std::span<const std::string_view> known);

// The expression that gives one of Splunk's date_hour, date_wday and so on; or "".
std::string_view date_part_expression(std::string_view name);

}  // namespace lynxdb::query
