// Rewrites of regular expressions that Splunk's commands need.
#pragma once

#include <string>
#include <string_view>

namespace lynxdb::spl2 {

// Names the first capturing group, or the whole match if there is none. Other groups stop
// capturing.
std::string with_first_group_named(std::string_view regex, std::string_view name);

// Turns a leading `(?<=x)` and a trailing `(?=x)` into plain groups. The groups of the first match
// stay the same, and RE2 can compile the result.
std::string without_outer_lookaround(std::string_view regex);

}  // namespace lynxdb::spl2
