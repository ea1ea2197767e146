// Upper and lower case of single characters, for the scripts that have cases.
#pragma once

#include <string>
#include <string_view>

namespace lynxdb::query {

// Unicode's simple case mapping (one character to one) of UTF-8 text, appended to `out`. Bytes that
// are not UTF-8 stay.
void append_lower(std::string_view text, std::string& out);
void append_upper(std::string_view text, std::string& out);

}  // namespace lynxdb::query
