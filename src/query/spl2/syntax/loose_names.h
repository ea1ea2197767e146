// Field names that Splunk accepts without quotes: `5xx`, `cpu%`, `tag::host`, `Size(MB)`.
#pragma once

#include <cstddef>
#include <optional>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// Like Cursor::list_name_end(), for such names too.
std::size_t loose_name_end(const Cursor& cursor, std::size_t position, bool globs);

// A pattern with parts in backticks, such as `response `*. nullopt if there is none at the cursor.
std::optional<FieldName> read_quoted_glob(Context& context);

// The lone argument of an aggregate, if it is a name that an expression would misread: `tag::host`,
// and in Splunk's dialect also `a.b`, `resp-ms` and "a b". Otherwise null, and nothing is read.
ExprPtr parse_name_argument(Context& context);

}  // namespace lynxdb::spl2
