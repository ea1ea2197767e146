// Boolean settings of definitions, which take the same spellings as the server's configuration.
#pragma once

#include <string_view>

#include "services/catalog/document.h"

namespace lynxdb::catalog {

// False if the map has no such member.
Result<bool> read_switch(const Node& parent, std::string_view key);

}  // namespace lynxdb::catalog
