// Boolean settings of definitions, which take the same spellings as the server's configuration.
#pragma once

#include <initializer_list>
#include <string_view>

#include "services/catalog/kind.h"

namespace lynxdb::catalog {

// False if the map has no such member.
Result<bool> read_switch(const Node& parent, std::string_view key);

// Nodes below feature level 10 read the stored text too, and know only `true` and `false`. Until
// then, this refuses other spellings for these keys, at any depth of the kind's definitions.
Result<> check_switch_spellings(const Proposal& proposal, const Kind& kind,
                                std::initializer_list<std::string_view> keys);

}  // namespace lynxdb::catalog
