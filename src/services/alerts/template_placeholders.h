// Translates the placeholders that were all that SPL2 rules could use below feature level 10.
// Go's parser would refuse or misread some of them, such as `{{ $row.user-agent }}`.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "query/logql/templates/tree.h"

namespace lynxdb::alerts {

// The variables that a template starts with.
inline constexpr std::size_t kLabelsSlot = 0;
inline constexpr std::size_t kValueSlot = 1;
inline constexpr std::size_t kExternalLabelsSlot = 2;
inline constexpr std::size_t kRowSlot = 3;

// Only print statements. Nothing if `text` has any other action.
std::optional<logql::templates::Tree> translate_placeholders(std::string_view text);

}  // namespace lynxdb::alerts
