// Query variables. The parser replaces `$name` with a value where it expects one, so a value is
// never read as query text.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "query/spl2/ast.h"
#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

// The value of the variable that spans exactly [start, end) of the text, or null. A CTE of the same
// name takes precedence.
const Literal* variable_at(const Context& context, std::size_t start, std::size_t end);

// The same for a word of a search, where an unknown `$name` remains text and gets a hint.
const Literal* search_variable_at(Context& context, std::size_t start, std::size_t end);

// Adds a hint for each variable between double quotes, where it remains text.
void hint_at_quoted_variables(Context& context);
// Whether it is one of the two hints above. They reveal a mistake in the query, whatever the data.
bool is_variable_hint(std::string_view hint);

// `$name` at the cursor as a literal. Null, with an error recorded, if it has no value.
ExprPtr parse_variable(Context& context);

std::string variable_text(const Literal& value);
// As if the value had been quoted: `*` is a wildcard, except for LIKE, TERM and CASE (`is_plain`).
SearchPattern variable_pattern(const Literal& value, bool is_plain);

}  // namespace lynxdb::spl2
