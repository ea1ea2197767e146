// The escapes of JSON and URLs, which can hide a secret: `bob\u0040example.com`, `pin%3D1234`.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::pipelines {

// Removes one level of escapes from any bytes; invalid ones stay. `origins`, unless null, gets for
// each byte the position of the escape or byte that it came from, and then `text.size()`.
std::string unescaped(std::string_view text, std::vector<std::size_t>* origins = nullptr);

bool has_percent_escape(std::string_view text);
// As unescaped(), for `%XX`. A `+` stays, because it means a space only in forms.
std::string percent_decoded(std::string_view text, std::vector<std::size_t>* origins = nullptr);

}  // namespace lynxdb::pipelines
