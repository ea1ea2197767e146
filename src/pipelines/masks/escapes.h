// JSON's escapes, which can hide a secret from a search: `bob\u0040example.com`.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::pipelines {

// Removes one level of escapes from any bytes; invalid ones stay. `origins`, unless null, gets for
// each byte the position of the escape or byte that it came from, and then `text.size()`.
std::string unescaped(std::string_view text, std::vector<std::size_t>* origins = nullptr);

}  // namespace lynxdb::pipelines
