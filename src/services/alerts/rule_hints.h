// Mistakes that leave a rule's query valid, but would keep it from ever firing.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::alerts {

// One hint for each column that a command reads but cannot receive. None for an invalid query.
std::vector<std::string> column_hints(std::string_view text);

}  // namespace lynxdb::alerts
