// The system's time zone data (package tzdata): a file of rules for each name, `Europe/Berlin`.
#pragma once

#include <string_view>

namespace lynxdb::base {

// Safe with names out of logs: only files of the data itself are looked at.
bool is_zone_name(std::string_view name);

// False where a minimal system has none.
bool has_zone_data();

}  // namespace lynxdb::base
