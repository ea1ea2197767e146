// Field names for commands that accept wildcards in quotes and in names such as `avg(*)`.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// A quoted name, or the text up to a space or comma. `*` is a wildcard except in backticks.
std::optional<FieldName> read_name_pattern(Context& context);
// One or more, with optional commas, up to the end of the command, an option, `[` or `stop`.
bool read_name_patterns(Context& context, std::string_view stop, std::vector<FieldName>& patterns);

// The pattern `*`: all columns that do not begin with `_`.
inline std::vector<FieldName> all_visible_columns() { return {{"*", true, {}}}; }

}  // namespace lynxdb::spl2
