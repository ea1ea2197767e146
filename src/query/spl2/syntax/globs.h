// Field names with `*`, as in `rename a_* AS b_*`.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::spl2 {

// The text that each `*` matches, earlier ones as little as possible; nullopt if `name` does not
// match. Names that begin with `_` match only patterns that begin with `_`.
std::optional<std::vector<std::string>> match_glob(std::string_view pattern, std::string_view name);
// `pattern` with each `*` replaced by the next segment.
std::string fill_glob(std::string_view pattern, const std::vector<std::string>& segments);

}  // namespace lynxdb::spl2
